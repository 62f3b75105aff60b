# GitHub Actions: `.ci/run`, `make demo` and `make test` for each change, and `make long` once a week. They install what
# they need, except GCC 16 and CMake 4.4. Only Debian testing has that GCC; it takes CMake from experimental, and
# clang-format 16 from Debian 12. This file has not run on GitHub.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      image: debian:testing
      # Tests make network namespaces, and sanitizers need `setarch -R`. --init reaps the servers that tests kill.
      options: --privileged --init
    steps:
      - name: Install GCC and what the checkout and the cache need
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates g++ git make zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
      - uses: actions/cache@v5
        with:
          path: ~/.cache/ccache
          key: check-${{ github.sha }}
          restore-keys: check-
      - name: Install CMake 4.4 and clang-format 16
        run: |
          scripts/setup/install_from.sh experimental cmake/experimental cmake-data/experimental
          scripts/setup/install_from.sh bookworm clang-format-16
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-of-check
          path: build/logs

  demo-and-test:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      image: debian:testing
      options: --privileged --init
    steps:
      - name: Install GCC and what the checkout needs
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates g++ git make
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
      - run: scripts/setup/install_from.sh experimental cmake/experimental cmake-data/experimental
      - run: make demo
      - run: make test
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-of-demo-and-test
          path: build/logs

  long:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 300
    container:
      image: debian:testing
      options: --privileged --init
    steps:
      - name: Install GCC and what the checkout and the cache need
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates g++ git make zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0  # the check of compatibility reads the released commit
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/valkeyxx
          key: long-${{ github.sha }}
          restore-keys: long-
      - name: Install CMake 4.4 and clang-format 16
        run: |
          scripts/setup/install_from.sh experimental cmake/experimental cmake-data/experimental
          scripts/setup/install_from.sh bookworm clang-format-16
      - run: make long
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-of-long
          path: build/logs

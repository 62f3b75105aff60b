# GitHub Actions: `.ci/run`, `make demo` and `make test` for each change, and `make long` once a week. They install what
# they need. `.ci/run` and `make long` need Clang 16 and its linters, which of these systems only Debian 12 has.
# Only actionlint has checked this file; it has not run on GitHub.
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
      image: debian:12
      # Tests make network namespaces, and sanitizers need `setarch -R`. --init reaps the servers that tests kill.
      options: --privileged --init
    steps:
      - name: Install what the checkout and the cache need
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git make zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
      - uses: actions/cache@v5
        with:
          path: ~/.cache/ccache
          key: check-${{ github.sha }}
          restore-keys: check-
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-of-check
          path: build/logs

  current:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        # Testing changes by itself, so it runs once a week, and cannot fail a change.
        release: ${{ fromJSON(github.event_name == 'schedule' && '["13", "testing"]' || '["13"]') }}
    container:
      image: debian:${{ matrix.release }}
      options: --privileged --init
    steps:
      - name: Install what the checkout needs
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git make
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
      - run: make demo
      - run: make test
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-of-debian-${{ matrix.release }}
          path: build/logs

  long:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 300
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install what the checkout and the cache need
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git make zstd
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
      - run: make long
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-of-long
          path: build/logs

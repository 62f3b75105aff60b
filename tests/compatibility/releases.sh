# The commits that this version must stay compatible with; sourced by the scripts that check it.
# shellcheck shell=bash disable=SC2034

released=7d46ac31 # 0.2: its examples and tests, and what scripts/release/record_release.sh has recorded of it
earlier=49adddb   # 0.1: its examples

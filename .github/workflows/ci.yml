name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # The README's test command needs only Node.js and npm.
  check:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - run: npm ci && npm run check

  all:
    strategy:
      fail-fast: false
      matrix:
        parts: [quick nx, slow, mutants, simulations]
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      # .ci/run installs Debian's packages as root.
      image: node:26-bookworm
      # The tests orphan processes, mount small disks, and keep their files in /dev/shm.
      options: --init --cap-add=SYS_ADMIN --security-opt=apparmor=unconfined --shm-size=8g
    steps:
      - uses: actions/checkout@v5
        with:
          # Some tests build earlier releases.
          fetch-depth: 0
      - name: Let root use the checkout, which belongs to the runner
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run ${{ matrix.parts }}

name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }} # each commit on main gets its verdict

jobs:
  required:
    name: required lanes, Linux amd64
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the lanes lint and pairs compare with an earlier commit
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache-dependency-path: "**/go.sum"
      - run: .ci/run

  # Nobody has seen these jobs pass yet, so they do not block a pull request. Remove continue-on-error once they have.
  machines:
    name: tests and goldens, ${{ matrix.os }}
    continue-on-error: true
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest] # macOS is arm64, Windows amd64
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache-dependency-path: "**/go.sum"
      - run: scripts/test
      - run: GOWORK=off go run -C scripts ./golden -check

  # The runners above cannot run Linux containers, so they skip ordinary programs.
  launcher:
    name: examples in a container, ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, ubuntu-24.04-arm]
    env:
      FAULTLINE_LAUNCHER: docker
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache-dependency-path: "**/go.sum"
      - run: go test ./docs/examples/accounts ./docs/examples/shop

name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      lanes: ${{ steps.list.outputs.lanes }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "lanes=$(.ci/run -list -nightly | jq -Rnc '[inputs]')" >> "$GITHUB_OUTPUT"

  lane:
    name: ${{ matrix.lane }}
    needs: list
    runs-on: ubuntu-latest
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        lane: ${{ fromJSON(needs.list.outputs.lanes) }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache-dependency-path: "**/go.sum"
      - run: .ci/run -full ${{ matrix.lane }}

  # Of the macOS runners, only those with Intel processors can start a virtual machine.
  macos:
    name: examples in a container, macOS
    runs-on: macos-15-intel
    continue-on-error: true # until somebody has seen it pass
    timeout-minutes: 60
    env:
      FAULTLINE_PROGRAMS: required
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache-dependency-path: "**/go.sum"
      - run: brew install colima docker && colima start --cpu 3 --memory 6
      - run: TMPDIR=$RUNNER_TEMP go test -timeout=40m ./docs/examples/accounts ./docs/examples/shop # Colima shares the home directory only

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
      - uses: actions/checkout@v4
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
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-go@v5
        with:
          go-version: "1.26"
          cache-dependency-path: "**/go.sum"
      - run: .ci/run ${{ matrix.lane }}

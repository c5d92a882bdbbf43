# The stages of .ci/run as parallel jobs. The night makes whole sweeps, and adds the stages that draw new seeds.
name: CI
on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  stages:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        env:
          LIST: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '--list-night' || '--list' }}
        run: echo "names=$(.ci/run "$LIST" | jq -Rnc '[inputs | split(" ")[0]]')" >>"$GITHUB_OUTPUT"

  stage:
    name: ${{ matrix.stage }}
    needs: stages
    runs-on: ubuntu-24.04
    # The old releases of etcd are Debian's packages.
    container:
      image: node:26-bookworm
      options: --init --shm-size 2g
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.stages.outputs.names) }}
    env:
      STAGE: ${{ matrix.stage }}
      FORM: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '--release' || '' }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      # The checkout belongs to another user than that of the container.
      - run: git config --global --add safe.directory '*'
      - id: tools
        run: echo "names=$(.ci/run --needs "$STAGE" | xargs)" >>"$GITHUB_OUTPUT"
      # Debian's Go is too old for current etcd.
      - uses: actions/setup-go@v7
        if: contains(steps.tools.outputs.names, 'golang-go')
        with:
          go-version-file: docs/examples/programs/go.mod
          cache-dependency-path: "**/go.sum"
      - uses: mamba-org/setup-micromamba@v2
        if: matrix.stage == 'services'
      - run: .ci/run ${FORM:+"$FORM"} "$STAGE"
      - uses: actions/upload-artifact@v7
        if: matrix.stage == 'site'
        with:
          name: site
          path: out/site

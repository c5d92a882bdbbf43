# For a pull request to etcd: ten minutes on its build. Only failures that the build before the change does not have fail
# the job. Copy it to .github/workflows/, and set ETCDSIM_PACKAGE and BUILD.
name: etcdsim pull request on the binary
on:
  pull_request:
    # Remove this filter if the job is a required check: GitHub would wait for it for ever.
    paths-ignore:
      - "**.md"
      - "Documentation/**"
permissions:
  contents: read
concurrency:
  group: etcdsim-binary-${{ github.ref }}
  cancel-in-progress: true
env:
  # One commit, or a tarball from `npm pack`: its URL, or its path in the repository, beginning with `./`.
  ETCDSIM_PACKAGE: git+https://HOST/PATH/etcdsim.git#COMMIT
  # Your shell command that builds etcd, and the program that it makes.
  BUILD: ""
  BUILT: bin/etcd
  # The release for upgrades and downgrades. `previous` downloads the minor before your build; a number or a path works too.
  OLDER: previous
  SCENARIOS: all
  TIME: 10m

jobs:
  campaign:
    runs-on: ubuntu-24.04
    container: node:26
    timeout-minutes: 40
    # The second job builds etcd with Go's race detector. Remove `race` if you do not want it.
    strategy:
      fail-fast: false
      matrix:
        build: [binary, race]
    env:
      VARIANT: ${{ matrix.build }}
    steps:
      # With the history, so that every commit message of the pull request can accept an intended change.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version-file: go.mod
      # The checkout belongs to another user than that of the container.
      - run: git config --global --add safe.directory "$PWD"
      - run: npm install --no-save --no-audit --no-fund --allow-git=root --allow-remote=root "$ETCDSIM_PACKAGE"
      # The plans and the open causes that the nights have kept. The state is not saved, so a pull request cannot change it.
      - uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: |
            .etcdsim/state.json
            .etcdsim/plans.json
            .etcdsim/causes
          key: etcdsim-causes-${{ matrix.build }}-${{ github.run_id }}
          restore-keys: etcdsim-causes-${{ matrix.build }}-
      # etcdsim writes the job summary and the annotations itself.
      - run: |
          if [ "$VARIANT" = race ]; then export CGO_ENABLED=1 GOFLAGS=-race; fi
          # shellcheck disable=SC2086
          npx --no-install etcdsim pull-request $SCENARIOS --build "$BUILD" --built "$BUILT" --binary "$OLDER" --time "$TIME" --out report
      # If a run has failed, the report contains both builds, because a replay needs the very same binary.
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always()
        with:
          name: etcdsim-report-${{ matrix.build }}
          path: report
          if-no-files-found: ignore
          overwrite: true

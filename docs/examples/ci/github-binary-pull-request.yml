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
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@7a3fe6cf4cb3a834922a1244abfce67bcef6a0c5 # v6.2.0
        with:
          go-version-file: go.mod
      # The checkout belongs to another user than that of the container.
      - run: git config --global --add safe.directory "$PWD"
      - run: npm install --no-save --no-audit --no-fund --allow-git=root --allow-remote=root "$ETCDSIM_PACKAGE"
      # The plans and the open causes that the nights have kept. The state is not saved, so a pull request cannot change it.
      - uses: actions/cache/restore@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
        with:
          path: .etcdsim
          key: etcdsim-${{ matrix.build }}-${{ github.run_id }}
          restore-keys: etcdsim-${{ matrix.build }}-
      # etcdsim writes the job summary and the annotations itself.
      - run: |
          if [ "$VARIANT" = race ]; then export CGO_ENABLED=1 GOFLAGS=-race; fi
          # shellcheck disable=SC2086
          npx --no-install etcdsim pull-request $SCENARIOS --build "$BUILD" --built "$BUILT" --binary "$OLDER" --time "$TIME" --out report
      # If a run has failed, the report contains both builds, because a replay needs the very same binary.
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        if: always()
        with:
          name: etcdsim-report-${{ matrix.build }}
          path: report
          if-no-files-found: ignore
          overwrite: true

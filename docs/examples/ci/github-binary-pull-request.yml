# For a pull request to etcd: ten minutes on its build. Only failures that the build before the change does not have fail
# the job. Copy it to .github/workflows/, and set ETCDSIM_PACKAGE.
name: etcdsim pull request on the binary
on: pull_request
permissions:
  contents: read
concurrency:
  group: etcdsim-binary-${{ github.ref }}
  cancel-in-progress: true
env:
  # One commit, or a tarball from `npm pack`: its URL, or its path in the repository.
  ETCDSIM_PACKAGE: git+https://HOST/PATH/etcdsim.git#COMMIT
  SCENARIOS: all
  TIME: 10m
  # Ten minutes need not be enough for every scenario, but a job that runs almost nothing must not pass.
  MIN_RUNS: "20"

jobs:
  campaign:
    runs-on: ubuntu-24.04
    container: node:24
    timeout-minutes: 30
    steps:
      # GitHub checks out the merge of the pull request. Its first parent is the same code without the change.
      - uses: actions/checkout@v6
        with:
          fetch-depth: 2
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      # The checkout belongs to another user than that of the container, and the build asks git for the commit.
      - run: git config --global --add safe.directory "$PWD"
      # Functions can only be compared if both builds have the same Go. etcd's build would take the one of .go-version.
      - run: |
          export GOTOOLCHAIN=local
          git checkout --quiet HEAD^1
          make build
          mv bin baseline
          git checkout --quiet -
          make build
      - run: npm install --no-save --no-audit --no-fund "$ETCDSIM_PACKAGE"
      # The plans that the nights have kept. The state is not saved, so a pull request cannot change it.
      - uses: actions/cache/restore@v5
        with:
          path: .etcdsim
          key: etcdsim-binary-${{ github.run_id }}
          restore-keys: etcdsim-binary-
      # etcdsim writes the job summary and the annotations itself.
      - run: |
          # shellcheck disable=SC2086
          npx etcdsim campaign $SCENARIOS --binary bin/etcd --baseline baseline/etcd --time "$TIME" --min-runs "$MIN_RUNS" --stop-after 1 --out report
      # Also if the job passes, because the report can have undecided causes.
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: etcdsim-report
          path: report
          overwrite: true
      # A replay needs the very same binary.
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: etcdsim-binaries
          path: bin
          overwrite: true
          retention-days: 7

# A nightly campaign on the etcd that this repository builds. Copy it to .github/workflows/, and set the three variables.
name: etcdsim nightly on the binary
on:
  schedule:
    - cron: "47 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
concurrency: etcdsim-binary
env:
  # One commit, or a tarball from `npm pack`: its URL, or its path in the repository.
  ETCDSIM_PACKAGE: git+https://HOST/PATH/etcdsim.git#COMMIT
  SCENARIOS: all
  TIME: 2h

jobs:
  campaign:
    runs-on: ubuntu-24.04
    container: node:24
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      # The checkout belongs to another user than that of the container, and the build asks git for the commit.
      - run: git config --global --add safe.directory "$PWD" && make build
      - run: npm install --no-save --no-audit --no-fund "$ETCDSIM_PACKAGE"
      - uses: actions/cache/restore@v5
        with:
          path: .etcdsim
          key: etcdsim-binary-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: etcdsim-binary-
      - run: |
          # shellcheck disable=SC2086
          npx etcdsim campaign $SCENARIOS --binary bin/etcd --time "$TIME" --state .etcdsim --fail-on new --out report
      # Also after a failed night, whose causes and plans the next one must know.
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: .etcdsim
          key: etcdsim-binary-${{ github.run_id }}-${{ github.run_attempt }}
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

# A short campaign for each pull request. It stops at the first cause that the nights do not have. Copy it to .github/workflows/.
name: etcdsim pull request
on: pull_request
permissions:
  contents: read
concurrency:
  group: etcdsim-${{ github.ref }}
  cancel-in-progress: true
env:
  # The same as in the nightly workflow.
  ETCDSIM_PACKAGE: git+https://HOST/PATH/etcdsim.git#COMMIT
  SCENARIOS: swarm power-loss
  TIME: 5m

jobs:
  campaign:
    runs-on: ubuntu-24.04
    container: node:26
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - run: npm install --no-save --no-audit --no-fund --allow-git=root --allow-remote=root "$ETCDSIM_PACKAGE"
      # The state of the last night. It is not saved, so a pull request cannot make its own failure a known one.
      - uses: actions/cache/restore@v6
        with:
          path: .etcdsim
          key: etcdsim-state-${{ github.run_id }}
          restore-keys: etcdsim-state-
      - run: |
          # shellcheck disable=SC2086
          npx --no-install etcdsim campaign $SCENARIOS --time "$TIME" --stop-after 1 --state .etcdsim --fail-on new --out report
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: etcdsim-report
          path: report
          overwrite: true

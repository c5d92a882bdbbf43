# A nightly campaign on four machines. Copy it to .github/workflows/, and set the four variables.
name: etcdsim nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
# Each night begins with the state that the last one has left.
concurrency: etcdsim-nightly
env:
  # One commit, or a tarball from `npm pack`: its URL, or its path in the repository, beginning with `./`.
  ETCDSIM_PACKAGE: git+https://HOST/PATH/etcdsim.git#COMMIT
  # Scenarios and case files, with options such as --release 3.6.
  SCENARIOS: all
  TIME: 20m
  # Of all shards together. Use half of the runs of the first night.
  MIN_RUNS: "1000"

jobs:
  # Installing from a git URL builds etcdsim, so one job does that for all the others.
  # `npm pack` refuses its own argument with the value `root`, so the options have `all`.
  package:
    runs-on: ubuntu-24.04
    container: node:26
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - run: mkdir etcdsim-package && npm pack --pack-destination etcdsim-package --allow-git=all --allow-remote=all "$ETCDSIM_PACKAGE"
      - uses: actions/upload-artifact@v7
        with:
          name: etcdsim-package
          path: etcdsim-package
          overwrite: true
          retention-days: 7

  shard:
    needs: package
    runs-on: ubuntu-24.04
    container: node:26
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    env:
      SHARD: ${{ matrix.shard }}
      SHARDS: ${{ strategy.job-total }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: etcdsim-package
          path: etcdsim-package
      - run: npm install --no-save --no-audit --no-fund ./etcdsim-package/*.tgz
      - uses: actions/cache/restore@v6
        with:
          path: .etcdsim
          key: etcdsim-state-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: etcdsim-state-
      # A public repository withholds vulnerabilities. With the secret ETCDSIM_SECRET, a key from age-keygen, it keeps them encrypted.
      # The id of the workflow run selects the seeds: nights differ, and a job that is run again repeats its own.
      - run: |
          # shellcheck disable=SC2086
          npx --no-install etcdsim campaign $SCENARIOS --time "$TIME" --shard "$SHARD/$SHARDS" --state .etcdsim --fail-on new --out "shards/$SHARD"
        env:
          ETCDSIM_SECRET: ${{ secrets.ETCDSIM_SECRET }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: etcdsim-shard-${{ matrix.shard }}
          path: shards
          overwrite: true
          retention-days: 7

  merge:
    needs: shard
    # Also if a shard has failed: the report then has its causes, or says that it is missing.
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    container: node:26
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: etcdsim-package
          path: etcdsim-package
      - run: npm install --no-save --no-audit --no-fund ./etcdsim-package/*.tgz
      - uses: actions/cache/restore@v6
        with:
          path: .etcdsim
          key: etcdsim-state-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: etcdsim-state-
      - uses: actions/download-artifact@v8
        with:
          pattern: etcdsim-shard-*
          merge-multiple: true
          path: shards
      - run: npx --no-install etcdsim campaign merge shards/* --min-runs "$MIN_RUNS" --require-all --state .etcdsim --fail-on new --out report
        env:
          ETCDSIM_SECRET: ${{ secrets.ETCDSIM_SECRET }}
      # Also after a failed night, whose causes the next one must know. A cache cannot be replaced, so each attempt has its own.
      - uses: actions/cache/save@v6
        if: always()
        with:
          path: .etcdsim
          key: etcdsim-state-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: etcdsim-report
          path: report
          overwrite: true

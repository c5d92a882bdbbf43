# Checks the next upgrade of every cluster in a repository. Copy it to .github/workflows/, and set the four variables.
name: etcd upgrades
on:
  pull_request:
  schedule:
    - cron: "43 5 * * 1"
  workflow_dispatch:
permissions:
  contents: read
env:
  # One commit, or a tarball from `npm pack`: its URL, or its path in the repository, beginning with `./`.
  ETCDSIM_PACKAGE: git+https://HOST/PATH/etcdsim.git#COMMIT
  # Prints the objects of all clusters, as `kustomize build` or `helm template` do.
  RENDER: for file in clusters/*.yaml; do echo ---; cat "$file"; echo; done
  # A minor means the newest patch that this etcdsim knows.
  TARGET: "3.6"
  # Add --accept NAME for each condition that you have checked, and describe your clusters to get the answer sooner.
  OPTIONS: --fail-on newer-patch

jobs:
  upgrade:
    runs-on: ubuntu-24.04
    container: node:24
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      # `npm pack` refuses its own argument with the value `root`, so the options have `all`.
      - run: mkdir etcdsim-package && npm pack --pack-destination etcdsim-package --allow-git=all --allow-remote=all "$ETCDSIM_PACKAGE"
      - run: npm install --no-save --no-audit --no-fund ./etcdsim-package/*.tgz
      - uses: actions/cache/restore@v5
        with:
          path: .cache/etcdsim/answers
          key: etcdsim-answers-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: etcdsim-answers-
      - run: |
          sh -c "$RENDER" >rendered.yaml
          # shellcheck disable=SC2086
          XDG_CACHE_HOME="$PWD/.cache" npx --no-install etcdsim upgrade --config rendered.yaml --to "$TARGET" $OPTIONS --out report
      # Also after a job that has failed, because it runs again with the same questions.
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: .cache/etcdsim/answers
          key: etcdsim-answers-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: etcdsim-upgrades
          path: report
          overwrite: true

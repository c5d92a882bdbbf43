# Checks each change to the clusters in a repository, and their next upgrade. Copy it to .github/workflows/, and set the four variables.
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
  # The comment with the file's name tells apart clusters that have the same namespace and name.
  RENDER: |
    find clusters -name '*.yaml' -o -name '*.yml' | sort | while read -r file; do
      printf -- '---\n# File: %s\n' "$file"
      cat "$file"
      echo
    done
  # For the clusters whose release a pull request does not change. A minor means the newest patch that this etcdsim knows.
  TARGET: "3.6"
  # Add --accept NAME for each condition that you have checked, and describe your clusters to get the answer sooner.
  OPTIONS: --fail-on newer-patch

jobs:
  upgrade:
    runs-on: ubuntu-24.04
    container: node:26
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          # A pull request is checked out as a merge commit, whose first parent is its base.
          fetch-depth: 2
      # `npm pack` refuses its own argument with the value `root`, so the options have `all`.
      - run: mkdir etcdsim-package && npm pack --pack-destination etcdsim-package --allow-git=all --allow-remote=all "$ETCDSIM_PACKAGE"
      - run: npm install --no-save --no-audit --no-fund ./etcdsim-package/*.tgz
      - uses: actions/cache/restore@v6
        with:
          path: .cache/etcdsim/answers
          key: etcdsim-answers-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: etcdsim-answers-
      - run: |
          render() { echo ---; bash -e -o pipefail -c "$RENDER"; }
          render >rendered.yaml
          if [ -n "$GITHUB_BASE_REF" ]; then
            git config --global --add safe.directory "$PWD"
            git checkout --quiet HEAD^
            render >before.yaml
            git checkout --quiet -
            OPTIONS="$OPTIONS --before before.yaml"
          fi
          # shellcheck disable=SC2086
          XDG_CACHE_HOME="$PWD/.cache" npx --no-install etcdsim upgrade --config rendered.yaml --to "$TARGET" $OPTIONS --out report
      # Also after a job that has failed, because it runs again with the same questions.
      - uses: actions/cache/save@v6
        if: always()
        with:
          path: .cache/etcdsim/answers
          key: etcdsim-answers-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: etcdsim-upgrades
          path: report
          overwrite: true

# A nightly campaign on the etcd that this repository builds. Copy it to .github/workflows/, and set the variables.
name: etcdsim nightly on the binary
on:
  schedule:
    - cron: "47 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
concurrency: etcdsim-binary
env:
  # One commit, or a tarball from `npm pack`: its URL, or its path in the repository, beginning with `./`.
  ETCDSIM_PACKAGE: git+https://HOST/PATH/etcdsim.git#COMMIT
  # Your shell command that builds etcd, and the program that it makes.
  BUILD: ""
  BUILT: bin/etcd
  # The release for upgrades and downgrades. `previous` downloads the minor before your build; a number or a path works too.
  OLDER: previous
  SCENARIOS: all
  TIME: 2h

jobs:
  campaign:
    runs-on: ubuntu-24.04
    container: node:26
    timeout-minutes: 150
    # The second job builds etcd with Go's race detector. Remove `race` if you do not want it.
    strategy:
      fail-fast: false
      matrix:
        build: [binary, race]
    env:
      VARIANT: ${{ matrix.build }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          # The commits since the last nights give their diff and their lines Etcdsim-Accept.
          fetch-depth: 0
      - uses: actions/setup-go@7a3fe6cf4cb3a834922a1244abfce67bcef6a0c5 # v6.2.0
        with:
          go-version-file: go.mod
      # The checkout belongs to another user than that of the container, and a build may ask git for the commit.
      - run: git config --global --add safe.directory "$PWD"
      - run: |
          if [ "$VARIANT" = race ]; then export CGO_ENABLED=1 GOFLAGS=-race; fi
          sh -ec "${BUILD:?set it to your command that builds etcd}"
      - run: npm install --no-save --no-audit --no-fund --allow-git=root --allow-remote=root "$ETCDSIM_PACKAGE"
      - uses: actions/cache/restore@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
        with:
          path: .etcdsim
          key: etcdsim-${{ matrix.build }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: etcdsim-${{ matrix.build }}-
      - run: |
          # shellcheck disable=SC2086
          npx --no-install etcdsim campaign $SCENARIOS --binary "$BUILT" --binary "$OLDER" --time "$TIME" --state .etcdsim --fail-on regression,security,data --out report
        env:
          # A public repository withholds vulnerabilities. With this secret, a key from age-keygen, it keeps them encrypted.
          ETCDSIM_SECRET: ${{ secrets.ETCDSIM_SECRET }}
      # Also after a failed night, whose causes and build the next one must know.
      - uses: actions/cache/save@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
        if: always()
        with:
          path: .etcdsim
          key: etcdsim-${{ matrix.build }}-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        if: always()
        with:
          name: etcdsim-report-${{ matrix.build }}
          path: report
          overwrite: true
      # A replay needs the very same binary.
      - run: mkdir -p etcdsim-binaries && cp "$BUILT" "$(dirname "$BUILT")"/etcd?tl etcdsim-binaries || true
        if: failure()
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        if: failure()
        with:
          name: etcdsim-binaries-${{ matrix.build }}
          path: etcdsim-binaries
          overwrite: true
          retention-days: 7

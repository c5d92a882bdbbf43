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
    # TIME, 30 minutes for bisections, and the builds.
    timeout-minutes: 190
    # The second job builds etcd with Go's race detector. Remove `race` if you do not want it.
    strategy:
      fail-fast: false
      matrix:
        build: [binary, race]
    env:
      VARIANT: ${{ matrix.build }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # The commits since the last nights give their diff and their lines Etcdsim-Accept, and are bisected.
          fetch-depth: 0
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version-file: go.mod
      # The checkout belongs to another user than that of the container, and a build may ask git for the commit.
      - run: git config --global --add safe.directory "$PWD"
      - run: npm install --no-save --no-audit --no-fund --allow-git=root --allow-remote=root "$ETCDSIM_PACKAGE"
      - uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: .etcdsim
          key: etcdsim-${{ matrix.build }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: etcdsim-${{ matrix.build }}-
      - run: |
          if [ "$VARIANT" = race ]; then export CGO_ENABLED=1 GOFLAGS=-race; fi
          # shellcheck disable=SC2086
          npx --no-install etcdsim campaign $SCENARIOS --build "$BUILD" --built "$BUILT" --binary "$OLDER" --time "$TIME" --state .etcdsim --fail-on regression,security,data --out report
        env:
          # A public repository withholds vulnerabilities. With this secret, a key from age-keygen, it keeps them encrypted.
          ETCDSIM_SECRET: ${{ secrets.ETCDSIM_SECRET }}
      # Also after a failed night, whose causes and build the next one must know.
      - uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        if: always()
        with:
          path: .etcdsim
          key: etcdsim-${{ matrix.build }}-${{ github.run_id }}-${{ github.run_attempt }}
      # For the jobs of pull requests, which do not need the large builds.
      - uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        if: always()
        with:
          path: |
            .etcdsim/state.json
            .etcdsim/plans.json
            .etcdsim/causes
          key: etcdsim-causes-${{ matrix.build }}-${{ github.run_id }}-${{ github.run_attempt }}
      # The builds are large. Only a replay needs them.
      - run: if [ -d report/builds ]; then mv report/builds etcdsim-binaries; fi
        if: always()
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always()
        with:
          name: etcdsim-report-${{ matrix.build }}
          path: report
          overwrite: true
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: failure()
        with:
          name: etcdsim-binaries-${{ matrix.build }}
          path: etcdsim-binaries
          overwrite: true
          retention-days: 7

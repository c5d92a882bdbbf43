# Publishes the manual to GitHub Pages. In the repository's settings, choose GitHub Actions as the source of Pages.
# Then start it by hand, or set the variable PUBLISH_SITE to true, so that each push to main does.
name: Site
on:
  push:
    branches: [main]
  workflow_dispatch:
permissions:
  contents: read
concurrency: site

jobs:
  build:
    if: github.event_name == 'workflow_dispatch' || vars.PUBLISH_SITE == 'true'
    runs-on: ubuntu-24.04
    # The old releases of etcd are Debian's packages.
    container: node:26-bookworm
    timeout-minutes: 20
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v7
      - id: pages
        uses: actions/configure-pages@v5
      - run: npm ci && .ci/install-etcd 3.3.25 3.4.23
      - env:
          BASE: ${{ steps.pages.outputs.base_path }}
        run: npm run tool -- site --base "$BASE/"
      - uses: actions/upload-pages-artifact@v4
        with:
          path: out/site

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v4

# Runs the tests as parallel jobs on every pull request and push to main, and publishes main to GitHub Pages if
# they all pass.
# Publishing requires Settings > Pages > Source to be "GitHub Actions".
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        part: [lint, native, browser]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - if: matrix.part != 'lint'
        uses: actions/setup-node@v5
        with:
          node-version: 22
      - uses: Swatinem/rust-cache@v2
        with:
          shared-key: ${{ matrix.part }}
          cache-directories: .tools
      - run: bash .ci/run --only ${{ matrix.part }}
        env:
          FAULTLINE_THOROUGH: 1
      - if: failure() && matrix.part == 'browser'
        uses: actions/upload-artifact@v4
        with:
          name: playwright-report
          path: e2e/playwright-report
          if-no-files-found: ignore

  publish:
    if: github.ref == 'refs/heads/main'
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 45
    permissions:
      contents: read
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      - uses: Swatinem/rust-cache@v2
        with:
          shared-key: browser
          cache-directories: .tools
          save-if: false
      - id: pages
        uses: actions/configure-pages@v5
      # The tested build has a localhost URL in its link previews, so the site is built again.
      - run: cargo xtask build --release --site "$BASE_URL/"
        env:
          BASE_URL: ${{ steps.pages.outputs.base_url }}
      - uses: actions/upload-pages-artifact@v4
        with:
          path: dist
      - id: deployment
        uses: actions/deploy-pages@v4

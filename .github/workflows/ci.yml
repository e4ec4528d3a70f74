# Runs the first tier of tests on every pull request. A push to main gets the full tier, and is published to GitHub Pages
# if that passes.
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
    if: github.ref != 'refs/heads/main'
    uses: ./.github/workflows/test.yml
    with:
      parts: '["lint,native", "browser", "tools"]'

  full:
    if: github.ref == 'refs/heads/main'
    uses: ./.github/workflows/full.yml

  publish:
    needs: full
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
          shared-key: site
          cache-directories: .tools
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

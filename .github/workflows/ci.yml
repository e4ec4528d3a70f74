# Runs the first tier of tests on every pull request. A push to main gets the full tier, and is published to GitHub Pages
# if that passes.
# Publishing is skipped until Settings > Pages > Source is "GitHub Actions".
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

  pages:
    needs: full
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      pages: read
    outputs:
      source: ${{ steps.settings.outputs.source }}
    steps:
      - id: settings
        run: |
          if reply=$(gh api "repos/$GITHUB_REPOSITORY/pages" --jq .build_type 2>&1); then
            echo "source=$reply" >> "$GITHUB_OUTPUT"
          elif [[ $reply == *"HTTP 404"* ]]; then
            echo "::notice::GitHub Pages isn't enabled, so the site isn't published."
          else
            echo "$reply"
            exit 1
          fi
        env:
          GH_TOKEN: ${{ github.token }}

  publish:
    needs: pages
    if: needs.pages.outputs.source == 'workflow'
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
        uses: actions/configure-pages@v6
      # The tested build has a localhost URL in its link previews, so the site is built again.
      - run: cargo xtask build --release --site "$BASE_URL/"
        env:
          BASE_URL: ${{ steps.pages.outputs.base_url }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist
      - id: deployment
        uses: actions/deploy-pages@v5

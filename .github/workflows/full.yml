# Runs everything in `cargo xtask test --full`, nightly and before the site or a release is published.
name: Full tests

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml
    with:
      parts: '["lint,native", "browser,trunk", "seeds,plays,frames,pars,searches,experiments,generated", "tutorial", "tools", "release,engines"]'

# Runs the first tier of tests and plain Trunk on macOS and Windows. Publishing doesn't wait for this workflow.
name: Platforms

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    uses: ./.github/workflows/test.yml
    with:
      os: ${{ matrix.os }}
      parts: '["lint,native", "browser,trunk"]'

# Runs parts of `cargo xtask test` as parallel jobs. The other workflows call this one.
name: Test

on:
  workflow_call:
    inputs:
      parts:
        description: A JSON list with the value of `--only` for each job
        required: true
        type: string
      os:
        description: The label of the runner
        default: ubuntu-latest
        type: string

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(inputs.parts) }}
    runs-on: ${{ inputs.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      - uses: Swatinem/rust-cache@v2
        with:
          # A key can't contain commas.
          shared-key: part-${{ strategy.job-index }}
          cache-directories: .tools
      - run: cargo xtask test --only "${{ matrix.part }}"
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: playwright-report-${{ inputs.os }}-${{ strategy.job-index }}
          path: e2e/playwright-report
          if-no-files-found: ignore

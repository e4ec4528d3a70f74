# Checks the locked dependencies against the RustSec and npm advisory databases.
name: Advisories

on:
  schedule:
    - cron: "41 5 * * 1"
  push:
    branches: [main]
    paths: ["Cargo.lock", "**/package-lock.json"]
  pull_request:
    paths: ["Cargo.lock", "**/package-lock.json"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  crates:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - run: cargo install --locked cargo-audit
      - run: cargo audit

  npm:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
      - run: npm audit
      # These packages only test and optimize the site.
      - run: npm audit --audit-level high
        working-directory: e2e

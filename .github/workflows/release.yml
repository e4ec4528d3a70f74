# Builds the site, and the `faultline` command for each platform. Pushing a tag such as v0.2.0 attaches the archives and
# their checksums to a draft release, which a maintainer then publishes. A manual run only builds and tests them,
# so start one before you tag.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  version:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
      - name: Compare the tag with the crates' version
        if: github.ref_type == 'tag'
        run: |
          version=$(cargo metadata --no-deps --format-version 1 | jq -r '.packages[] | select(.name == "faultline").version')
          if [[ $GITHUB_REF_NAME != "v$version" ]]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but Cargo.toml has the version $version."
            exit 1
          fi

  full:
    needs: version
    uses: ./.github/workflows/full.yml

  site:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      # Without --site, every page works under any path, except that 404.html links to the host's root.
      - run: cargo xtask build --release
      - run: |
          mv dist faultline
          cp LICENSE-APACHE LICENSE-MIT faultline
          zip -qr faultline-site.zip faultline
      - uses: actions/upload-artifact@v7
        with:
          name: faultline-site
          path: faultline-site.zip
          if-no-files-found: error

  build:
    strategy:
      fail-fast: false
      matrix:
        # Each target is built on its own platform, so that the job can run the result. The Linux binaries need
        # a glibc at least as new as the builder's, so they're built in a container with an older one.
        include:
          - { os: ubuntu-24.04, target: x86_64-unknown-linux-gnu, container: "buildpack-deps:jammy" }
          - { os: ubuntu-24.04-arm, target: aarch64-unknown-linux-gnu, container: "buildpack-deps:jammy" }
          - { os: macos-15, target: aarch64-apple-darwin }
          - { os: macos-15-intel, target: x86_64-apple-darwin }
          - { os: windows-2025, target: x86_64-pc-windows-msvc }
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    timeout-minutes: 90
    env:
      NAME: faultline-${{ matrix.target }}
      CARGO_PROFILE_NATIVE_STRIP: symbols
      # Windows users then don't need the Visual C++ runtime.
      CARGO_TARGET_X86_64_PC_WINDOWS_MSVC_RUSTFLAGS: -C target-feature=+crt-static
    steps:
      - uses: actions/checkout@v5
      - name: Install rustup and Python
        if: matrix.container
        run: |
          apt-get update && apt-get install -y python-is-python3
          curl --proto =https -sSf https://sh.rustup.rs | sh -s -- -y --profile minimal
          echo "$HOME/.cargo/bin" >> "$GITHUB_PATH"
      - if: ${{ !matrix.container }}
        uses: actions/setup-python@v6
        with:
          python-version: "3.13"
      - run: cargo build --locked --profile native --package faultline-cli
      - name: Collect the files
        run: |
          mkdir "$NAME"
          cp "target/native/faultline$SUFFIX" LICENSE-APACHE LICENSE-MIT assets/NOTICES.txt README.md "$NAME"
          cp -R docs examples "$NAME"
        env:
          SUFFIX: ${{ runner.os == 'Windows' && '.exe' || '' }}
      - name: Test an example node
        run: >
          "$NAME/faultline" test -w broadcast --time-limit 10 --nemesis partition --nemesis-interval 2
          --bin python examples/python/broadcast.py
      - name: Test the command without the checkout
        run: |
          mv crates/cli/tests/compatibility .
          rm -rf content crates locales
          "$NAME/faultline" lessons
          "$NAME/faultline" frames paxos --out frames
          "$NAME/faultline" grade compatibility/homework.json --assignment "$(cat compatibility/assignment.txt)"
      - if: runner.os != 'Windows'
        run: tar -czf "$NAME.tar.gz" "$NAME"
      - if: runner.os == 'Windows'
        run: 7z a "$NAME.zip" "$NAME"
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ env.NAME }}
          path: ${{ env.NAME }}.${{ runner.os == 'Windows' && 'zip' || 'tar.gz' }}
          if-no-files-found: error

  release:
    if: github.event_name == 'push'
    needs: [full, site, build]
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: faultline-*
          merge-multiple: true
      - run: sha256sum faultline-* > SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes faultline-* SHA256SUMS
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}

version: 2
updates:
  - package-ecosystem: cargo
    directory: /
    schedule: { interval: monthly }
    groups:
      crates: { update-types: [minor, patch] }
    # These are pinned; see Cargo.toml and xtask/src/pins.rs.
    ignore:
      - dependency-name: leptos
      - dependency-name: wasm-bindgen*
  - package-ecosystem: npm
    directories: [/, /e2e]
    schedule: { interval: monthly }
    groups:
      packages: { update-types: [minor, patch] }
    ignore:
      - dependency-name: binaryen
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    groups:
      actions: { patterns: ["*"] }

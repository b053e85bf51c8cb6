# Proposes updates once a month, in one pull request for each ecosystem. .ci/README.md says which ones to decline.
version: 2
updates:
  - package-ecosystem: cargo
    # The benchmarks of other simulators are left out, because their published figures belong to particular versions.
    # `runner/fuzz` has no lock file.
    directories:
      - /
      - /.ci/mutants
      - /protocols/libraries
      - /runner/tokio
      - /runner/tokio/conformance/real
      - /runner/tokio/ecosystem
      - /sim-core/serve
    schedule:
      interval: monthly
    groups:
      cargo:
        patterns: ["*"]
    ignore:
      # We use the LTS release that supports our minimum Rust version.
      - dependency-name: wasmtime
        update-types: ["version-update:semver-major"]
      # Version 3 prints lists with single quotes, which would change the commands of released scenarios.
      - dependency-name: minijinja
        update-types: ["version-update:semver-major"]

  - package-ecosystem: npm
    directory: /.ci/javascript
    schedule:
      interval: monthly
    groups:
      npm:
        patterns: ["*"]
    ignore:
      # Its version must be that of the copy in runner/crates/view/src/document/uplot.
      - dependency-name: uplot

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]

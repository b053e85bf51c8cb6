name: ci
on:
  push: { branches: [main] }
  pull_request:

permissions:
  contents: read

jobs:
  check:
    strategy:
      fail-fast: false
      matrix:
        # The ledger in runner/tests is the same on each of these.
        os: [ubuntu-latest, ubuntu-24.04-arm, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        # The sample depends on what changed since BASE.
        with: { fetch-depth: 0 }
      - run: rustup toolchain install stable --profile minimal --component rustfmt --component clippy
      # `.ci/run` installs its linters with it.
      - uses: mamba-org/setup-micromamba@v2
      - if: matrix.os == 'ubuntu-latest'
        run: sudo apt-get update && sudo apt-get install -y valgrind
      - uses: Swatinem/rust-cache@v2
      - run: .ci/run
        env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
          # Every tool exists for this platform, so a check that is skipped there is a failure.
          STRICT: ${{ matrix.os == 'ubuntu-latest' && '1' || '' }}

  site:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: Swatinem/rust-cache@v2
      - run: STRICT=1 SITE="$PWD/target/site" .ci/run site
      - uses: actions/upload-artifact@v7
        with: { name: site, path: target/site }

  windows:
    runs-on: windows-latest
    steps:
      - uses: actions/checkout@v7
      - run: cargo test --workspace

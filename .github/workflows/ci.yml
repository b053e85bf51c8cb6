name: ci
on:
  push: { branches: [main] }
  pull_request:
  schedule:
    - cron: "17 3 * * *"

jobs:
  check:
    strategy:
      matrix:
        # The golden fingerprints in runner/tests are the same on each of these.
        os: [ubuntu-latest, ubuntu-24.04-arm, macos-latest]
    runs-on: ${{ matrix.os }}
    steps:
      - uses: actions/checkout@v4
      - run: rustup toolchain install stable --profile minimal --component rustfmt --component clippy
      - uses: Swatinem/rust-cache@v2
      - run: .ci/run

  site:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: Swatinem/rust-cache@v2
      - run: SITE=$PWD/target/site .ci/run site
      - uses: actions/upload-artifact@v4
        with: { name: site, path: target/site }

  windows:
    runs-on: windows-latest
    steps:
      - uses: actions/checkout@v4
      - run: cargo test --workspace

  sweep:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: Swatinem/rust-cache@v2
      - name: Many seeds, from where the run's number points
        # Every night another million, whether or not anything was changed.
        run: FIRST=$((GITHUB_RUN_NUMBER * 1000000)) SEEDS=100000 OUT=results .ci/run
      - uses: actions/upload-artifact@v4
        if: failure()
        with: { name: results, path: results }

  install:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: .ci/install

  compiler:
    # The runtime that compiles programs in other languages, which `.ci/run` builds only by this name.
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: rustup toolchain install stable --profile minimal --component clippy
      - uses: Swatinem/rust-cache@v2
      - run: .ci/run compiler

  mutants:
    # Five mutants of each protocol, others every night. The log lists the survivors.
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: rustup toolchain install stable --profile minimal --component rustfmt --component clippy
      - run: SALT=$GITHUB_SHA-$GITHUB_RUN_NUMBER MUTANTS=195 .ci/run mutants

  programs:
    # Services on the simulated tokio, and production libraries: workspaces of their own, which `.ci/run` does not build.
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    strategy:
      matrix:
        folder: [runner/tokio, runner/tokio/conformance/real, protocols/libraries]
    steps:
      - uses: actions/checkout@v4
      # Both builds must give the recorded fingerprints.
      - run: cargo test --workspace && cargo test --workspace --release
        working-directory: ${{ matrix.folder }}

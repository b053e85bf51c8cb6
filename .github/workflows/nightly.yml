name: nightly
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # One job for each step of `.ci/run nightly`, or for each shard of a long step. GitHub ends a job after six hours.
  step:
    name: ${{ matrix.step }} ${{ matrix.shard }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { step: sweeps }
          - { step: extremes }
          - { step: grids, shard: 1/4 }
          - { step: grids, shard: 2/4 }
          - { step: grids, shard: 3/4 }
          - { step: grids, shard: 4/4 }
          - { step: zoo, shard: 1/2 }
          - { step: zoo, shard: 2/2 }
          - { step: diagnosis }
          - { step: programs }
          - { step: linux }
          - { step: kernel, container: "rust:bookworm" }
          - { step: clusters, container: "rust:bookworm" }
          - { step: servers }
          - { step: serve }
          - { step: containers }
          - { step: bugs, container: "rust:bookworm" }
          - { step: outages, container: "rust:bookworm" }
          - { step: races, container: "rust:bookworm" }
          - { step: learn }
          - { step: loader }
          - { step: starters }
          - { step: sabotage }
          - { step: browser }
          - { step: manual }
          - { step: tutorial }
          - { step: instructions }
          - { step: service }
          - { step: tokio }
          - { step: libraries }
          - { step: compiler }
          - { step: site }
          - { step: install }
          - { step: lint }
          - { step: features }
    runs-on: ubuntu-latest
    container: ${{ matrix.container }}
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v7
        # `install` builds from this clone as a git URL, which must not be shallow.
        with: { fetch-depth: 0 }
      - run: rustup toolchain install stable --profile minimal --component clippy
      - if: matrix.step == 'loader'
        run: rustup toolchain install nightly --profile minimal && cargo install --locked cargo-fuzz
      - if: matrix.step == 'instructions'
        run: sudo apt-get update && sudo apt-get install --yes valgrind
      - if: matrix.step == 'tokio'
        run: rustup toolchain install nightly --profile minimal && rustup component add rustfmt
      - if: matrix.step == 'serve'
        run: rustup component add rustfmt
      - if: matrix.container
        run: apt-get update && apt-get install --yes python3-pip python3-venv
      - if: matrix.container
        uses: mamba-org/setup-micromamba@v2
      - run: .ci/run nightly ${{ matrix.step }}
        env:
          SHARD: ${{ matrix.shard }}
          # Other variations of `swarm: all` every night, whether or not anything has changed.
          SALT: ${{ github.sha }}-${{ github.run_number }}
          OUT: results
          STRICT: "1"
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: results-${{ matrix.step }}-${{ strategy.job-index }}
          path: results

  advisories:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - run: cargo install --locked cargo-deny
      - run: cargo deny --all-features check --config .ci/deny.toml advisories

name: ci
on: [push, pull_request]

jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: Swatinem/rust-cache@v2
        with: { cache-on-failure: true }
      - run: cargo test
      - name: Run 10,000 new seeds
        run: >
          cargo run --release -- run swarm --seeds 10000 --salt ${{ github.run_id }}
          --format html=results/report.html
      - name: Check that every known flaw is still found
        # The exit code is 3 as long as the protocol declares no flaw.
        run: cargo run --release -- zoo --fast || test $? -eq 3
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with: { name: report, path: results/report.html }
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: results, path: results }

#!/usr/bin/env bash
# Searches all runs of one Paxos with `sim explore` and with stateright's breadth-first checker, in turn, and
# prints the number of states that each finds per second. The two define a state differently: see the models.
#
#     sim-core/benches/explore.sh [ROUNDS] [THREADS]
set -euo pipefail
rounds=${1:-3}
threads=${2:-1}
cd "$(dirname "$0")/../.."
cargo build --quiet --release --bin sim
(cd sim-core/benches/stateright && CARGO_TARGET_DIR=../../../target/stateright cargo build --quiet --release)
for _ in $(seq "$rounds"); do
    target/release/sim explore scenarios/paxos/all_interleavings.yaml --jobs "$threads" | grep 'states'
    target/stateright/release/paxos-in-stateright "$threads"
done

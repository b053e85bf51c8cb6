#!/usr/bin/env bash
# Compares the speed of `sim` with that of other simulators, and prints the table in docs/figures.md.
#
#     sim-core/benches/peers.sh [ROUNDS]
#
# The programs take turns, so that a change in the machine's speed affects all of them alike. Each measures its own CPU
# time around creating, running and dropping its simulations. ONLY is a regular expression that selects rows. PEER and
# ASYNC_PEER name existing release builds of the example `peer` and of the package `sim-tokio-peer`.
set -euo pipefail
cd "$(dirname "$0")/../.."
rounds=${1:-5}
[[ $rounds =~ ^[1-9][0-9]*$ ]] || { echo "the number of rounds must be positive, not \"$rounds\"" >&2; exit 2; }

target=$PWD/target
bin=$target/peers/release
# Cargo reads madsim's flags from the folder in which it is started.
(cd sim-core/benches/peers && cargo test --quiet --release --lib --target-dir "$target/peers" >&2)
(cd sim-core/benches/peers && cargo build --quiet --release --target-dir "$target/peers")
[ -n "${PEER:-}" ] || cargo build --quiet --release --no-default-features --example peer --target-dir "$target"
[ -n "${ASYNC_PEER:-}" ] || (cd runner/tokio && cargo build --quiet --release -p sim-tokio-peer --target-dir "$target")

# The size of each workload, chosen to take a few tenths of a second. A size of zero skips it.
workloads=(w1 w2 w3 w4 register)
rows=$(grep -E "${ONLY:-.}" <<'END'
turmoil       30000   20000    80    80  20
bach         150000  100000   800   800   0
madsim       250000  200000  1200  1000  40
madsim-thread     0       0     0  1000   0
moonpool     500000       0  2000  2000   0
stateright   500000    3000   200  1000   0
nexosim      800000  400000  4000  3000   0
simcore     8000000 2000000 16000 15000   0
sim-tokio    700000  500000  3500  4000   0
sim-async   2000000 1000000  8000  8000   0
sim        10000000 4000000 35000 30000 800
END
)

run() { # the row, the workload, its size and a seed
    case $1/$2 in
        */register) "$bin/register-$1" "${@:2}" ;;
        madsim-thread/*) THREAD_PER_SEED=1 "$bin/madsim" "${@:2}" ;;
        sim/*) "${PEER:-$target/release/examples/peer}" "${@:2}" ;;
        sim-async/*) PROGRAMS=nodes "${ASYNC_PEER:-$target/release/peer}" "${@:2}" ;;
        sim-tokio/*) PROGRAMS=services "${ASYNC_PEER:-$target/release/peer}" "${@:2}" ;;
        *) "$bin/$1" "${@:2}" ;;
    esac
}

# Prints messages or runs per second, from a line of JSON.
rate() { # the workload
    local unit=delivered
    [[ $1 == w[123] ]] || unit=n
    sed -E "s/.*\"$unit\":([0-9]+).*\"cpu_s\":([0-9.]+).*/\1 \2/" | awk '{ printf "%.0f\n", $1 / $2 }'
}

median() {
    sort -n "$1" | awk -v middle=$(((rounds + 1) / 2)) \
        'NR == middle { if ($1 < 200000) printf "%d", $1; else printf "%.2f M", $1 / 1e6 }'
}

results=$(mktemp -d)
trap 'rm -r "$results"' EXIT
for round in $(seq "$rounds"); do
    for column in "${!workloads[@]}"; do
        while read -ra row; do
            workload=${workloads[column]} size=${row[column + 1]}
            [ "$size" = 0 ] || run "${row[0]}" "$workload" "$size" "$round" | rate "$workload" >>"$results/${row[0]}.$workload"
        done <<<"$rows"
    done
done

echo '| Simulator | W1, messages/s | W2, messages/s | W3, messages/s | W4, runs/s | Register, runs/s |'
echo '|---|---|---|---|---|---|'
while read -r name _; do
    printf '| %s |' "$name"
    for workload in "${workloads[@]}"; do
        printf ' %s |' "$([ ! -f "$results/$name.$workload" ] || median "$results/$name.$workload")"
    done
    echo
done <<<"$rows"

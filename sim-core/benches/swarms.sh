#!/usr/bin/env bash
# Counts the instructions per seed of `partition` and of every protocol's swarm, and fails if a count is more than 4%
# above the one in swarms.txt. Unlike a time, the count does not depend on the load of the machine. Needs Valgrind.
#
#     sim-core/benches/swarms.sh            compares the counts
#     BLESS=1 sim-core/benches/swarms.sh    records them
#
# SIM names an existing release build. SCENARIOS names another folder of scenarios, such as that of an earlier commit.
set -euo pipefail
shopt -s inherit_errexit
cd "$(dirname "$0")/../.."

[ -n "${SIM:-}" ] || cargo build --quiet --release
sim=${SIM:-${CARGO_TARGET_DIR:-target}/release/sim}
recorded='sim-core/benches/swarms.txt'
seeds=20
scratch=$(mktemp -d)
trap 'rm -r "$scratch"' EXIT

count() { # the scenario and the number of seeds
    # So few seeds can miss a coverage point or a measurement, so the exit code is ignored. A violation is an error,
    # because it ends its run early and would look like a speed-up.
    valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file="$scratch/counts" \
        "$sim" run "${SCENARIOS:-scenarios}/$1.yaml" --seeds "0..$2" --jobs 1 --out "$scratch" >"$scratch/log" 2>&1 || true
    if ! grep -q '^fingerprint' "$scratch/log" || grep -qE '^(FAILED: .* violated|INTERRUPTED)' "$scratch/log"; then
        cat "$scratch/log" >&2
        exit 2
    fi
    sed -n 's/^summary: //p' "$scratch/counts"
}

failed=0
for name in partition protocols/crates/*; do
    [ "$name" = partition ] || name=${name##*/}/swarm
    # The difference between two sweeps excludes the cost of starting `sim`.
    short=$(count "$name" 1)
    long=$(count "$name" $((seeds + 1)))
    each=$(((long - short) / seeds))
    printf '%-28s %11d\n' "$name" "$each" | tee -a "$scratch/measured"
    before=$(awk -v name="$name" '$1 == name { print $2 }' "$recorded")
    if [ -z "${BLESS:-}" ] && ((each * 100 > ${before:-0} * 104)); then
        echo "  over budget: $recorded has ${before:-no count}. If this is intended, run again with BLESS=1." >&2
        failed=1
    fi
done
[ -z "${BLESS:-}" ] || cp "$scratch/measured" "$recorded"
exit "$failed"

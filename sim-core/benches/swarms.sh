#!/usr/bin/env bash
# Counts the instructions per event of `partition` and of every protocol's swarm, and compares them with swarms.txt. Unlike
# a time, the count does not depend on the load of the machine, and unlike the cost of a seed, it does not grow with the
# length of the runs. Needs Valgrind.
#
# A harmless change can give the seeds other settings, which changes the cost of some swarms by half. The budget is
# therefore twice the recorded count for each swarm, and 5% more than the recorded counts for their geometric mean.
#
#     sim-core/benches/swarms.sh            compares the counts
#     BLESS=1 sim-core/benches/swarms.sh    records them
#
# SIM names an existing release build. SCENARIOS names another folder of scenarios, such as that of an earlier commit.
# FIRST is the first seed.
set -euo pipefail
shopt -s inherit_errexit
cd "$(dirname "$0")/../.."

[ -n "${SIM:-}" ] || cargo build --quiet --release
sim=${SIM:-${CARGO_TARGET_DIR:-target}/release/sim}
recorded='sim-core/benches/swarms.txt'
first=${FIRST:-0}
seeds=20
scratch=$(mktemp -d)
trap 'rm -r "$scratch"' EXIT

# Prints the instructions and the events of a sweep.
count() { # the scenario and the number of seeds
    rm -rf "$scratch/results"
    # So few seeds can miss a coverage point or a measurement, so the exit code is ignored. A violation is an error,
    # because it ends its run early and would look like a speed-up.
    valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file="$scratch/counts" \
        "$sim" run "${SCENARIOS:-scenarios}/$1.yaml" --seeds "$first..$((first + $2))" --jobs 1 \
        --out "$scratch/results" >"$scratch/log" 2>&1 || true
    if ! grep -q '^fingerprint' "$scratch/log" || grep -qE '^(FAILED: .* violated|INTERRUPTED)' "$scratch/log"; then
        cat "$scratch/log" >&2
        exit 2
    fi
    echo "$(sed -n 's/^summary: //p' "$scratch/counts")" \
        "$(grep -rh --include=summary.json -A 1 '^  "exercised"' "$scratch/results" | tr -dc 0-9)"
}

for name in partition protocols/crates/*; do
    [ "$name" = partition ] || name=${name##*/}/swarm
    # The difference between two sweeps excludes the cost of starting `sim`.
    short=$(count "$name" 1)
    long=$(count "$name" $((seeds + 1)))
    each=$(((${long% *} - ${short% *}) / (${long#* } - ${short#* })))
    printf '%-28s %11d\n' "$name" "$each" | tee -a "$scratch/measured"
done

if [ -n "${BLESS:-}" ]; then
    cp "$scratch/measured" "$recorded"
    exit
fi
awk 'NR == FNR { recorded[$1] = $2; next }
    $2 > 2 * recorded[$1] { print $1, "is over budget, or has no recorded count"; failed = 1; next }
    { logs += log($2 / recorded[$1]); swarms++ }
    END {
        mean = swarms ? exp(logs / swarms) : 1
        printf "the geometric mean is %.3f times the recorded one\n", mean
        if (failed || mean > 1.05) { print "over budget: if this is intended, run again with BLESS=1"; exit 1 }
    }' "$recorded" "$scratch/measured"

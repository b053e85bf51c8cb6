# Sweeps of the shipped scenarios by the release build.

# A change is checked on the same seeds as the one before it, so a new failure is due to the change.
first=${FIRST:-0}

# The scenario files of this run and shard that have a `matrix` (with `-l`) or that have none (with `-L`).
scenario_files() {
    local folders
    folders=$(protocols | sed 's|^|scenarios/|')
    # shellcheck disable=SC2086 # one word for each folder
    grep -r "$1" --include='*.yaml' '^matrix:' scenarios/*.yaml $folders | sort | shard
}

# Sweeps the scenarios that standard input lists, with these flags.
sweep() {
    needs_release_build
    local files
    files=$(cat)
    [ -n "$files" ] || { echo "no scenario was selected" >&2; exit 1; }
    printf '\n=== sim run: %d scenarios %s\n' "$(wc -l <<<"$files")" "$*"
    # shellcheck disable=SC2086 # one word for each file
    "$sim" run $files --out "$out" "$@"
}

# The main job, as the README describes it.
step_partition() { sweep --seeds 10000 <<<scenarios/partition.yaml; }

# Sweeps a sample of the seeds. A measured value may be out of range by chance then, which `sim` reports as inconclusive.
# The sample accepts that reason alone, and the nightly run decides.
sweep_sample() {
    local code=0
    sweep "$@" || code=$?
    [ $code = 3 ] || return $code
    local summaries summary kinds
    summaries=$(grep -rl --include=summary.json '^  "verdict": "inconclusive"' "$out")
    while read -r summary; do
        kinds=$(awk -F '"' '/^  "/ { key = $2 } key == "reasons" && $2 == "kind" && $4 != "warning" { print $4 }' \
            "$summary" | sort -u | xargs)
        [ "$kinds" = too_few_seeds ] || { echo "$summary is inconclusive: ${kinds:-no reason}" >&2; return 3; }
    done <<<"$summaries"
    echo "The measurements of $(wc -l <<<"$summaries") sweeps need more seeds than the sample has."
}

# The protocol `maelstrom` needs a program.
default_swarms() { protocols | grep -vx maelstrom | write_default_swarms | shard; }

# Runs the tests of `swarm: all` with changed settings whose names begin with the argument.
one_step() {
    needs_release_build
    SIM=$sim with_oldest_rust cargo test --workspace --test scenarios "one_step::$1" -- --ignored --nocapture
}

step_sweeps() {
    local seeds=${SEEDS:-100}
    if is_nightly; then
        sweep <<<"$(scenario_files -L; default_swarms)"
        one_step single_steps
        SALT=${SALT:-$(date -u +%F)} one_step random_pairs
    else
        sweep_sample --seeds "$first..$((first + seeds))" <<<"$(scenario_files -L; default_swarms)"
        # Each cell of a grid is a sweep of its own.
        sweep_sample --seeds "$first..$((first + 2))" <<<"$(scenario_files -l)"
        # One of these cells is only just overloaded, which a few seeds do not show.
        sweep <<<scenarios/raft/leader_capacity.yaml
        SHARD=1/20 one_step single_steps
    fi
}

# Unusual cluster sizes, timeouts and long faults, with every protocol.
step_extremes() {
    needs_release_build
    SIM=$sim with_oldest_rust cargo test --workspace --test scenarios extremes:: -- --ignored --nocapture
}

# Repeats the manual's commands for the tables in results/reference, and compares the tables with the stored ones.
compare_tables() {
    local arguments code=0
    while read -ra arguments; do
        show python3 -B .ci/reference/compare.py --sim "$sim" --out "$out/reference" "${arguments[@]}" </dev/null || code=1
    done < <(sed -n 's|^sim run \(.*\) --out results/reference$|\1|p' docs/course/*.md | shard)
    return $code
}

step_grids() {
    needs_release_build
    SIM=$sim show python3 -B .ci/reference/tests.py
    compare_tables
    sweep <<<"$(scenario_files -l)"
}

# Each known flaw is found by the property that it is said to violate, and the same seeds pass without it.
step_zoo() {
    needs_release_build
    local names zoo=(zoo --quiet --out "$out")
    is_nightly || zoo+=(--fast)
    names=$(protocols | shard)
    # shellcheck disable=SC2086 # one word for each protocol
    show "$sim" "${zoo[@]}" $names
    is_nightly || return 0
    SIM=$sim PROTOCOLS=$names with_oldest_rust cargo test --workspace --test scenarios saved_failures:: -- --ignored --nocapture
}

# The same seeds give the same summary on one thread and on two, and in debug and release builds.
step_determinism() {
    needs_release_build
    with_oldest_rust cargo test --workspace --no-run --quiet
    local name
    for name in partition raft/swarm; do
        show "$sim" run "scenarios/$name.yaml" --seeds 0..200 --jobs 1 --out "$out/one" --quiet
        show "$sim" run "scenarios/$name.yaml" --seeds 0..200 --jobs 2 --out "$out/two" --quiet
        show target/debug/sim run "scenarios/$name.yaml" --seeds 0..200 --out "$out/debug" --quiet
        show cmp "$out/one/$name/summary.json" "$out/two/$name/summary.json"
        show cmp "$out/one/$name/summary.json" "$out/debug/$name/summary.json"
    done
}

# The number of instructions that a message may cost and, at night, an event of each swarm.
step_instructions() {
    [ "$(uname -m)" = x86_64 ] || { skip "the instruction budgets: they are for x86-64"; return; }
    command -v valgrind >/dev/null || { skip "the instruction budgets: valgrind is not installed"; return; }
    needs_release_build
    PEER=$release_target/release/examples/peer show sim-core/benches/instructions.sh
    ! is_nightly || SIM=$sim show sim-core/benches/swarms.sh
}

# Runs steps in the foreground or the background, and records their results and times.
#
# Each step has a subshell, so that its failure does not end the run. Steps therefore share state only through files.

stop_process_tree() {
    local child children
    children=$(pgrep -P "$1") || true
    kill "$1" 2>/dev/null || true
    for child in $children; do stop_process_tree "$child"; done
}

stop_jobs() {
    local job
    for job in $(jobs -pr); do stop_process_tree "$job"; done
    wait
}

# Never call this in a condition or before `||`, where Bash ignores `set -e` for the whole step.
run_step() {
    local started=$SECONDS code
    set +e
    (
        set -e
        running_step=$1
        trap 'stop_jobs; times >"$scratch/$running_step.cpu"' EXIT
        "step_$1"
    )
    code=$?
    set -e
    # `times` prints the user and system time of the shell and of its children, each in the form 1m2.345s.
    tr ' ,' '\n.' <"$scratch/$1.cpu" | awk -F '[ms]' -v step="$1" -v wall=$((SECONDS - started)) -v note="${2:-}" '
        { cpu += 60 * $1 + $2 }
        END { printf "%-14s %6d %6.0f  %s\n", step, wall, cpu, note }' >>"$scratch/times" || true
    finish "$1" $code
}

finish() { # the step, and its exit code
    [ "$2" = 0 ] || echo "the step $1 failed with exit code $2" | tee -a "$scratch/failed" >&2
    echo "$2" >"$scratch/$1.code"
}

has_finished() { [ -s "$scratch/$1.code" ]; }
has_passed() { [ "$(cat "$scratch/$1.code")" = 0 ]; }

# Runs steps one after another, with the lowest priority.
background_steps=
start_in_background() {
    background_steps=$*
    (
        renice -n 19 -p "$(exec sh -c 'echo $PPID')" >/dev/null || true
        for queued in "$@"; do
            run_step "$queued" "in the background" >"$scratch/$queued.output" 2>&1
        done
    ) &
    background_job=$!
}

is_in_background() { [[ " $background_steps " == *" $1 "* ]]; }

# Waits for a step in the background, and prints its output once. `wait` would not work in another step's subshell.
await() {
    while ! has_finished "$1" && kill -0 "$background_job" 2>/dev/null; do sleep 1; done
    has_finished "$1" || finish "$1" 1
    [ -f "$scratch/$1.output" ] || return 0
    cat "$scratch/$1.output"
    rm "$scratch/$1.output"
}

print_times() {
    printf '\n%-14s %6s %6s\n' '=== Seconds' wall CPU
    # A release build in the foreground is also part of the step that needed it.
    awk -v wall=$SECONDS '
        { print }
        $1 != "release_build" || NF > 3 { cpu += $3 }
        END { printf "%-14s %6d %6d\n", "total", wall, cpu }' "$scratch/times"
}

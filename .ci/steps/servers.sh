# Real servers, from the starters of `sim new --server`.
#
# A test of the manual requires each command of a guide to appear unchanged after `expect_sim`, here or in another step.

# Creates a virtual environment with the libraries of all clients, and the tools that check them.
clients=$scratch/clients
has_client_libraries() {
    python3 -m venv "$clients" >/dev/null 2>&1 &&
        "$clients/bin/pip" install --quiet redis==5.2.1 nats-py types-psycopg2 ruff mypy >/dev/null 2>&1
}

lint_clients() {
    local client
    show "$clients/bin/ruff" check --no-cache runner/servers runner/tests/sabotage .ci/{bugs,servers,suites}
    show "$clients/bin/mypy" --strict --ignore-missing-imports --disable-error-code import-untyped \
        --cache-dir "$scratch/mypy" runner/servers/adapter.py .ci/{bugs,servers,servers/smoke,suites}/*.py \
        runner/servers/{crash/*,examples/*,web/app,etcd/api_client,compose/shop,libraries/duckdb_rows}.py
    show "$clients/bin/mypy" --strict --cache-dir "$scratch/mypy" .ci/bugs/confirm/*.py runner/servers/stores/*.py
    for client in runner/servers/*/client.py runner/tests/sabotage/sabotaged.py; do
        show "$clients/bin/mypy" --strict --untyped-calls-exclude redis --cache-dir "$scratch/mypy" \
            runner/servers/adapter.py "$client"
    done
}

# Runs `check_SERVER` in a new starter. Debian's Python is always at the same path, so the runs are the same each time.
with_server() { # the starter, and its packages
    has_packages "${@:2}" || { skip "the server $1: the packages ${*:2} cannot be installed"; return; }
    "$sim" new "$scratch/servers/$1" --server "$1" >/dev/null
    pushd "$scratch/servers/$1" >/dev/null || exit
    PATH=/usr/bin:/bin "check_$1"
    popd >/dev/null || exit
}

# The sweep passes, and gives the same runs again as two shards.
passes_twice() {
    local sweep=(run swarm.yaml --seeds "$(is_nightly && echo 40 || echo 4)") fingerprint
    expect_sim 0 '^PASSED' "${sweep[@]}"
    fingerprint=$(grep '^fingerprint' "$scratch/report")
    show "$sim" "${sweep[@]}" --quiet --shard 1/2 --out shards/1 --jobs 1
    show "$sim" "${sweep[@]}" --quiet --shard 2/2 --out shards/2
    expect_sim 0 "$fingerprint" merge shards/1 shards/2
}

# The last sweep has saved a violation, which replays. Sets `failure` to its file.
replays() { # the property
    failure=$(find results -path "*/failures/$1-*.json" | head -n 1)
    expect_sim 1 "VIOLATED: $1" replay "$failure"
}

# A starter fails as its description says, on its own seeds and with its own expectations.
violates() { # the property, the scenario, and further flags
    rm -rf results
    expect_sim 1 "^FAILED: .*$1" run "${@:2}" --fail-fast
    replays "$1"
}

shrinks() { expect_sim 0 '^faults +[0-9]+ +[1-3]$' shrink "$failure" --budget 20min; }

explains_loss() { # a pattern for the file that lost data
    expect_sim 0 "writes bytes [0-9.]+ of $1" explain "$failure" --no-shrink --budget 1s
}

# The starters that releases wrote still pass.
released_starter_passes() { # the starter, and further flags
    local folder
    for folder in "$released_files"/*/"$1"; do
        (cd "$folder" && expect_sim 0 '^PASSED' run swarm.yaml --seeds 2 --out "$out/released/$1" "${@:2}")
    done
}
released_files=$PWD/runner/tests/released

# The table passes, and each row's file has the verdict and the facts of its row.
rows_match_their_files() { # the arguments of `sim`
    local file
    rm -rf table rows
    expect_sim 0 '^PASSED' "$@" --set faults=each --out table
    for file in table/swarm/*.yaml; do
        expect_sim 0 '^PASSED' run "$file" --out rows
        show python3 -c 'import json, sys
row, alone = ([json.load(open(path))[key] for key in ("fingerprint", "facts")] for path in sys.argv[1:])
assert row == alone, (row, alone)' "${file%.yaml}/summary.json" "rows/$(basename "$file" .yaml)/summary.json"
    done
}

check_redis() {
    passes_twice
    sabotage_server n0
    released_starter_passes redis
    expect_sim 1 '^FAILED: linearizable' run swarm.yaml --set config.vars.appendfsync=everysec --fail-fast
    expect_sim 1 'VIOLATED: linearizable' replay results/swarm/failures/linearizable-*.json --kind note --kind client
    failure=$(find results/swarm/failures -name 'linearizable-*.json' | head -n 1)
    "$sim" replay "$failure" --export jepsen >history.edn || [ $? = 1 ]
    expect_sim 1 linearizable check history.edn
    is_nightly || return 0
    explains_loss appendonly
    expect_sim 0 '^faults +[0-9]+ +[1-3]$' shrink results/swarm/failures/linearizable-*.json --budget 10min
    expect_sim 0 '^PASSED' run swarm.yaml --set faults=each
    expect_sim 0 '^PASSED' run swarm.yaml --seeds 5
    rows_match_their_files run swarm.yaml
    violates unique_ids failover.yaml
}

check_etcd() {
    passes_twice
    sabotage_server n0,n1
    released_starter_passes etcd
    expect_sim 0 '^leader n. +kill +passed +[0-9/]+ +[0-9,]+ of [0-9,]+ +[12]\.[0-9]+s ' run swarm.yaml --set faults=each
    expect_sim 0 '^PASSED' run members.yaml
    expect_sim 0 '^PASSED' run snapshots.yaml
    violates linearizable swarm.yaml --set config.env.READS=serializable
    expect_sim 1 '^FAILED' run swarm.yaml --set config.vars.no_fsync=true --fail-fast
    # That failure is usually a member that cannot restart, so this sweep only looks for a lost write.
    violates linearizable swarm.yaml --set config.vars.no_fsync=true --set run.ending.enabled=false \
        --set 'expect={ always: [linearizable] }' --seeds 100
    shrinks
}

# The power cut falls in the sync of PostgreSQL's new lock file. In seed 3, it leaves that file empty.
survives_empty_lock_file() {
    local sweep=(
        run swarm.yaml --set 'swarm=~' --set clients.count=2 --set clients.think=300ms
        --set 'disk={ fsync: 10ms, lose_unsynced: 50% }' --set 'run={ for: 8s, seeds: 0..4 }'
        --set 'faults=[{ kill: n0, at: 2s, until: 2100ms }, { crash: n0, at: 2105ms, until: 2200ms }]'
    )
    expect_sim 0 '^PASSED' "${sweep[@]}"
    # The same sweep must fail if the command keeps the file.
    sed 's/rm -f pg/true pg/' swarm.yaml >keeps-lock.yaml
    expect_sim 1 '^FAILED: stays_up' run keeps-lock.yaml "${sweep[@]:2}"
}

check_postgres() {
    passes_twice
    sabotage_server n0
    released_starter_passes postgres
    survives_empty_lock_file
    expect_sim 0 '^leader n0 +kill +passed +[0-9/]+ +[0-9,]+ of [0-9,]+ +4\.[0-9]+s ' run swarm.yaml --set faults=each
    violates linearizable swarm.yaml --set config.vars.synchronous_commit=off
}

# Runs in the starter `sql`. Without synchronous commits, most power cuts must be reported as a lost write.
loses_commits() {
    local seed losses=0
    local sweep=(run swarm.yaml --out lost --set 'swarm=~' --set 'run={ for: 4s, seeds: 1 }')
    expect_sim 0 '^PASSED' "${sweep[@]}" --set 'faults=[{ crash: n0, at: 2s, until: 2300ms }]'
    # PostgreSQL flushes its log every 200 ms, so the power cuts are spread over one such period.
    for seed in 0 1 2 3 4; do
        if "$sim" "${sweep[@]}" --set config.vars.synchronous_commit=off --seeds "$seed..$((seed + 1))" \
            --set "faults=[{ crash: n0, at: $((2000 + 40 * seed))ms, until: 2300ms }]" >"$scratch/report"; then
            continue
        fi
        if grep -q '^FAILED' "$scratch/report" && grep -q 'lost write' "$scratch/report"; then
            losses=$((losses + 1))
        fi
    done
    show test "$losses" -ge 3
}

check_nats() {
    # Debian has no package of its library.
    local PATH=$clients/bin:$PATH
    sabotage_nats
    violates unique_ids swarm.yaml
    shrinks
}

step_servers() {
    needs_release_build
    has_client_libraries || { skip "real servers: the libraries of their clients cannot be installed"; return; }
    lint_clients
    runs_linux_programs || { skip "real servers: this machine cannot run Linux programs"; return; }
    sabotage_own_server
    check_sdks
    with_server redis redis-server python3-redis
    is_nightly || return 0
    with_server postgres postgresql python3-psycopg2
    with_server nats nats-server
    with_server etcd etcd-server python3
}

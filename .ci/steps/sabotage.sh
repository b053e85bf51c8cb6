# Broken programs and servers must not pass. The Rust starters have the same test in runner/tests/cli/sabotage.rs and
# runner/tokio/examples/tests/sabotage.rs.

sabotage=$PWD/runner/tests/sabotage

sabotage_store() { # a build of store.c
    local sweep=(run "$sabotage/store.yaml" --program "$1" --out "$scratch/sabotage" --set)
    expect_sim 0 '^PASSED: all expectations met' "${sweep[@]}" 'config.args=[intact]'
    expect_sim 3 'sabotaged' "${sweep[@]}" 'config.args=[writes_fail]'
    expect_sim 3 'sabotaged' "${sweep[@]}" 'config.args=[reads_fail]'
    expect_sim 3 'requests stopped succeeding' "${sweep[@]}" 'config.args=[reads_stop]'
    expect_sim 3 'requests stopped succeeding' "${sweep[@]}" 'config.args=[read_only_after_restart]'
    expect_sim 3 'stopped answering' "${sweep[@]}" 'config.args=[hangs_after_restart]'
    expect_sim 3 'stopped answering' "${sweep[@]}" 'config.args=[stops_halfway]'
    expect_sim 3 'stopped answering' "${sweep[@]}" 'config.args=[stops_halfway]' \
        --set 'faults=[]' --set clients.timeout=9s --for 14s
    expect_sim 1 '^FAILED: linearizable' "${sweep[@]}" 'config.args=[forgets]'
}

sabotage_linux_program() {
    show cc -Wall -Werror -O2 "$sabotage/store.c" -o "$scratch/store"
    sabotage_store "$scratch/store"
}

sabotage_wasi_program() {
    has_zig || { skip "the sabotaged WASI program: Zig cannot be installed"; return; }
    PYTHONPATH=$tools ZIG_GLOBAL_CACHE_DIR=$scratch/zig ZIG_LOCAL_CACHE_DIR=$scratch/zig \
        show python3 -m ziglang cc -target wasm32-wasi -O2 "$sabotage/store.c" -o "$scratch/store.wasm"
    sabotage_store "$scratch/store.wasm"
}

# Runs in the folder of a starter. One seed is enough, because the flags add a restart to the faults that it draws.
sabotage_starter() { # the property that lost data violates, the ways to stop answering, and further flags
    local broken sweep=(run swarm.yaml --seeds 1 --out sabotage --set config.client=sabotaged.py "${@:3}" --set)
    cp "$sabotage/sabotaged.py" .
    expect_sim 0 '^PASSED' "${sweep[@]}" config.env.SABOTAGE=intact
    for broken in $2; do
        expect_sim 1 '^FAILED: reply' "${sweep[@]}" "config.env.SABOTAGE=$broken"
    done
    expect_sim 1 "^FAILED: $1" "${sweep[@]}" config.env.SABOTAGE=forgets
}

sabotage_server() { # the nodes to restart, which must include a majority or the primary
    sabotage_starter linearizable 'writes_fail reads_fail hangs_after_restart stops_halfway' \
        --set "faults=[{ crash: '$1', at: 9s, until: 9500ms }]"
}

# This starter has no reads. Even the intact server loses messages in a power cut, so it is only killed.
sabotage_nats() {
    sabotage_starter unique_ids 'writes_fail hangs_after_restart stops_halfway' \
        --set 'swarm=~' --set 'run={ for: 44s, seeds: 1 }' --set network.latency=1ms --set clients.from=12s \
        --set 'faults=[{ kill: "n0,n1,n2", at: 20s, until: 21s }]'
}

# Broken programs and servers must not pass. The Rust starters have the same test in runner/tests/cli/sabotage.rs and
# runner/tokio/examples/tests/sabotage.rs.

sabotage=$PWD/runner/tests/sabotage

sabotage_store() { # a build of store.c
    local sweep=(run "$sabotage/store.yaml" --program "$1" --out "$scratch/sabotage" --set) stuck='^FAILED: still_works'
    expect_sim 0 '^PASSED' "${sweep[@]}" 'config.args=[intact]'
    expect_sim 1 "$stuck" "${sweep[@]}" 'config.args=[writes_fail]'
    expect_sim 1 "$stuck" "${sweep[@]}" 'config.args=[reads_fail]'
    expect_sim 1 "$stuck" "${sweep[@]}" 'config.args=[reads_stop]'
    expect_sim 1 "$stuck" "${sweep[@]}" 'config.args=[read_only_after_restart]'
    expect_sim 1 "$stuck" "${sweep[@]}" 'config.args=[hangs_after_restart]'
    expect_sim 1 "$stuck" "${sweep[@]}" 'config.args=[stops_halfway]'
    expect_sim 1 "$stuck" "${sweep[@]}" 'config.args=[stops_halfway]' \
        --set 'faults=[]' --set clients.timeout=9s --for 14s
    expect_sim 1 '^FAILED: linearizable' "${sweep[@]}" 'config.args=[forgets]'

    # The store is not replicated, so a cluster can only echo.
    local cluster=(--set 'nodes=[n0, n1, n2]' --set 'clients.mix={ echo_number: 1 }' --set 'expect.always=[echoes]')
    # Without requests after the crash, only the ending can notice.
    local early=(--set clients.until=900ms --for 2s)
    local transactions=("${early[@]}" --set 'clients.mix={ register: 1 }' --set 'expect.always=[read_committed]')
    expect_sim 0 '^PASSED' "${sweep[@]}" 'config.args=[intact]' "${cluster[@]}"
    expect_sim 1 "$stuck" "${sweep[@]}" 'config.args=[dead_node]' "${cluster[@]}"
    expect_sim 1 "$stuck" "${sweep[@]}" 'config.args=[dead_key]'
    expect_sim 0 '^PASSED' "${sweep[@]}" 'config.args=[intact]' "${transactions[@]}"
    expect_sim 1 '^FAILED: durable' "${sweep[@]}" 'config.args=[sees_only_own_transaction]' "${transactions[@]}"
    expect_sim 1 '^FAILED: linearizable' "${sweep[@]}" 'config.args=[drops_commit]' "${early[@]}"
    expect_sim 1 '^FAILED: linearizable' "${sweep[@]}" 'config.args=[discards_after_restart]' "${early[@]}"
    expect_sim 1 "$stuck" "${sweep[@]}" 'config.args=[key_read_only_after_restart]' "${early[@]}"
    expect_sim 1 "$stuck" "${sweep[@]}" 'config.args=[node_ignores_writes]' --set 'nodes=[n0, n1]' \
        --set 'expect.always=[no_panic]'
    expect_sim 1 '^FAILED: durable' "${sweep[@]}" 'config.args=[forgets]' --set 'expect.always=[durable]'
    is_nightly || return 0
    expect_sim 0 '^PASSED' "${sweep[@]}" 'config.args=[intact]' "${early[@]}" --seeds 200
    expect_sim 1 "$stuck" "${sweep[@]}" 'config.args=[rarely_hangs]' "${early[@]}" --seeds 200
}

sabotage_linux_program() {
    show cc -Wall -Werror -O2 "$sabotage/store.c" -o "$scratch/store"
    sabotage_store "$scratch/store"
    expect_sim 1 '^FAILED: still_works' run maelstrom/crashes/lin-kv --program "$sabotage/hanging_proxy.py" --seeds 3 \
        --out "$scratch/sabotage"
}

sabotage_wasi_program() {
    has_zig || { skip "the sabotaged WASI program: Zig cannot be installed"; return; }
    PYTHONPATH=$tools ZIG_GLOBAL_CACHE_DIR=$scratch/zig ZIG_LOCAL_CACHE_DIR=$scratch/zig \
        show python3 -m ziglang cc -target wasm32-wasi -O2 "$sabotage/store.c" -o "$scratch/store.wasm"
    sabotage_store "$scratch/store.wasm"
}

# These faults are inside the server, so they need a server of our own. Its scenarios check `stays_up`, which makes it
# a violation to be stuck or to lose data.
sabotage_own_server() {
    local PATH=/usr/bin:/bin lists=(run server.yaml --set) queue=(run queue.yaml --set) is=config.env.SABOTAGE
    mkdir -p "$scratch/own-server"
    cp "$sabotage"/{server.py,server_client.py,server.yaml,queue.yaml} runner/servers/adapter.py "$scratch/own-server"
    pushd "$scratch/own-server" >/dev/null || exit
    expect_sim 0 '^PASSED' "${lists[@]}" "$is=intact"
    expect_sim 1 'lost write' "${lists[@]}" "$is=drops_commit"
    expect_sim 0 '^PASSED' "${queue[@]}" "$is=intact"
    expect_sim 1 '^FAILED: no_lost_messages' "${queue[@]}" "$is=drops_commit"
    if is_nightly; then
        # The server is not replicated, so a cluster has no isolation level.
        local cluster=(--set 'nodes=[n0, n1]' --set 'expect.always=[stays_up]')
        expect_sim 0 '^PASSED' "${lists[@]}" "$is=intact" "${cluster[@]}"
        expect_sim 1 '^FAILED: still_works' "${lists[@]}" "$is=dead_node" "${cluster[@]}"
        expect_sim 1 '^FAILED: still_works' "${lists[@]}" "$is=dead_key" --set 'clients.mix={ append: 1 }'
        expect_sim 1 '^FAILED: still_works' "${lists[@]}" "$is=rarely_hangs" --seeds 200 --fail-fast
        expect_sim 1 '^FAILED: durable' "${lists[@]}" "$is=sees_only_own_transaction" --set 'expect.always=[durable]'
        expect_sim 1 '^FAILED: still_works' "${queue[@]}" "$is=loses_queue"
    fi
    popd >/dev/null || exit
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
        --set 'swarm=~' --set 'run={ for: 44s, seeds: 1 }' --set network.latency=1ms \
        --set clients.from=12s --set clients.until=42s --set clients.think=100ms..1s \
        --set 'faults=[{ kill: "n0,n1,n2", at: 20s, until: 21s }]'
}

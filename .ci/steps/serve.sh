# `sim-serve`, and its example `kv` in the simulation and as real processes.

step_serve() {
    local profile=dev output=debug folder=$scratch/serve
    if is_nightly; then profile=release output=release; fi
    export CARGO_TARGET_DIR=$PWD/target/serve
    mkdir -p "$folder"
    cp sim-core/serve/kv/tests/* runner/servers/adapter.py "$folder"
    lint_python "$folder"/{adapter,client,kill}.py
    (
        cd sim-core/serve || exit
        show cargo fmt --check
        # In the same target folder, Clippy and the build share the procedural macros.
        show cargo clippy --keep-going --workspace --all-targets -- -D warnings
        # Naming the examples too gives the build the features of the tests, so that they share their dependencies.
        show cargo build --workspace --bins --examples --profile $profile
        show cargo test --workspace --profile $profile
    )
    cp "$CARGO_TARGET_DIR/$output/kv" "$folder"
    unset CARGO_TARGET_DIR
    needs_release_build
    cd "$folder" || exit
    survives_kills
    runs_linux_programs || { skip "kv in the simulation: this machine cannot run Linux programs"; return; }
    if is_nightly; then
        expect_sim 0 '^PASSED' run kv.yaml --set faults=each
        expect_sim 0 '^PASSED' run kv.yaml
        needs_each_sync
    else
        expect_sim 0 '^PASSED' run kv.yaml --seeds 5 --set 'expect.sometimes=[checkpoint]'
    fi
}

survives_kills() {
    python3 kill.py ./kv "$(is_nightly && echo 100 || echo 3)" >history.jsonl 2>kv.log || { tail -n 50 kv.log; exit 1; }
    expect_sim 0 '^HOLDS: linearizable' check history.jsonl --nil-is-empty
}

# With the library but all syncs, `kv` passes, so each failure is due to the missing sync.
needs_each_sync() {
    local sweep=(run kv.yaml --set 'config.image=[kv, skip_sync.so]' --set config.env.LD_PRELOAD=/app/skip_sync.so) sync
    show cc -shared -fPIC -Wall -Werror -o skip_sync.so skip_sync.c
    expect_sim 0 '^PASSED' "${sweep[@]}" --seeds 5 --set 'expect.sometimes=[checkpoint]'
    for sync in log checkpoint folder; do
        expect_sim 1 '^FAILED' "${sweep[@]}" --set "config.env.SKIP_SYNC=$sync" --fail-fast
    done
}

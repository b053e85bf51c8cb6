# The starters for applications, Antithesis's SDKs, and a sample of the published and new bugs. This uses servers.sh.

check_crash() {
    released_starter_passes crash
    expect_sim 0 '^PASSED' run swarm.yaml --seeds 20
    expect_sim 1 '^FAILED: assertions' run swarm.yaml --set config.env.SYNC=no --fail-fast
    replays assertions
    expect_sim 0 'no sync of this file' explain swarm.yaml --seed 0 --set config.env.SYNC=no --no-shrink --budget 2s
}

check_web() {
    released_starter_passes web
    expect_sim 0 '^PASSED' run swarm.yaml --seeds 10
    expect_sim 1 'was charged 2 times' run swarm.yaml --set config.env.IDEMPOTENT=no --fail-fast
    replays assertions
    # The starter must not depend on a lucky seed.
    expect_sim 1 '^FAILED: assertions was violated in [3-5] of 5' run swarm.yaml --set config.env.IDEMPOTENT=no --seeds 100..105
    sed -i -E 's/^( +)assert (.*)/\1__import__("unittest").TestCase().assertTrue(\2)/' client.py
    violates assertions swarm.yaml --set config.env.IDEMPOTENT=no
}

check_sql() {
    released_starter_passes sql
    expect_sim 0 '^PASSED' run swarm.yaml --seeds 2
    violates serializable swarm.yaml --set 'config.env.ISOLATION=READ COMMITTED'
    # That failure hides the lost money.
    violates balanced swarm.yaml --set 'config.env.ISOLATION=READ COMMITTED' --set 'expect={ always: [balanced] }' --seeds 100
    loses_commits
}

check_stores() {
    released_starter_passes stores
    expect_sim 0 '^PASSED' run swarm.yaml --seeds 5
    expect_sim 1 '^FAILED: assertions' run swarm.yaml --set config.env.SYNCHRONOUS=OFF --fail-fast
}

check_sdk() { # the program
    local run=(run sdk.yaml --set) kind
    expect_sim 0 '^assertions +1 unreached, [34] held' "${run[@]}" "config.workload=$1 none" --seeds 3
    expect_sim 3 '"rare"' "${run[@]}" "config.workload=$1 none" --set 'config.optional_assertions=[]'
    for kind in always unreachable; do
        expect_sim 1 "failed on n0: $kind" "${run[@]}" "config.workload=$1 $kind"
    done
}

# The step `servers` runs this. Compiling the SDK for Rust takes half a minute, so that needs a change to what receives it.
check_sdks() {
    "$clients/bin/pip" install --quiet antithesis || { skip "Antithesis's SDKs: they cannot be installed"; return; }
    local folder=$scratch/sdk PATH=$clients/bin:$PATH
    cargo new --quiet --vcs none "$folder"
    cp .ci/bugs/sdk.{py,yaml} "$folder"
    cp .ci/bugs/sdk.rs "$folder/src/main.rs"
    pushd "$folder" >/dev/null || exit
    check_sdk sdk.py
    if is_due "the SDK for Rust" '^runner/crates/(linux/src/sdk|programs/src/common/reports)'; then
        cargo add --quiet antithesis_sdk
        show cargo build --quiet --target-dir target
        check_sdk target/debug/sdk
    fi
    popd >/dev/null || exit
}

step_bugs() {
    needs_release_build
    runs_linux_programs || { skip "published bugs: this machine cannot run Linux programs"; return; }
    with_server crash python3
    with_server web python3
    with_server stores python3
    with_server sql postgresql python3-psycopg2
    if command -v micromamba >/dev/null &&
        has_packages debian-archive-keyring libsqlite3-dev mariadb-server postgresql-15 python3-pymysql python3-psycopg2; then
        show .ci/bugs/find.py --sim "$sim" --out "$scratch/bugs" --sample 2 --budget 3min
        show .ci/bugs/hunt.py --sim "$sim" --out "$scratch/hunt" --sample 2
    else
        skip "published bugs: micromamba or the servers cannot be installed"
    fi
}

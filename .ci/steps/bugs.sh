# The starters for applications, Antithesis's SDKs, and a sample of the published bugs. This uses servers.sh.

check_crash() {
    released_starter_passes crash
    expect_sim 0 '^PASSED' run swarm.yaml --seeds 20
    violates assertions swarm.yaml --set config.env.SYNC=no
}

check_web() {
    released_starter_passes web
    expect_sim 0 '^PASSED' run swarm.yaml --seeds 10
    violates assertions swarm.yaml --set config.env.IDEMPOTENT=no
    sed -i -E 's/^( +)assert (.*)/\1__import__("unittest").TestCase().assertTrue(\2)/' client.py
    violates assertions swarm.yaml --set config.env.IDEMPOTENT=no
}

check_sql() {
    released_starter_passes sql
    expect_sim 0 '^PASSED' run swarm.yaml --seeds 2
    violates balanced swarm.yaml --set 'config.env.ISOLATION=READ COMMITTED'
    loses_commits
}

check_sdks() {
    local folder=$scratch/sdk program kind
    cargo new --quiet --vcs none "$folder"
    cp .ci/bugs/sdk.{py,yaml} "$folder"
    cp .ci/bugs/sdk.rs "$folder/src/main.rs"
    pushd "$folder" >/dev/null || exit
    cargo add --quiet antithesis_sdk
    show cargo build --quiet --target-dir target
    local PATH=$clients/bin:$PATH
    for program in sdk.py target/debug/sdk; do
        expect_sim 0 '"rare"' run sdk.yaml --set "config.workload=$program none"
        for kind in always unreachable; do
            expect_sim 1 "failed on n0: $kind" run sdk.yaml --set "config.workload=$program $kind"
        done
    done
    popd >/dev/null || exit
}

step_bugs() {
    needs_release_build
    runs_linux_programs || { skip "published bugs: this machine cannot run Linux programs"; return; }
    with_server crash python3
    with_server web python3
    with_server sql postgresql python3-psycopg2
    if has_client_libraries && "$clients/bin/pip" install --quiet antithesis; then
        check_sdks
    else
        skip "Antithesis's SDKs: they cannot be installed"
    fi
    if command -v micromamba >/dev/null &&
        has_packages debian-archive-keyring mariadb-server postgresql-15 python3-pymysql python3-psycopg2; then
        show .ci/bugs/find.py --sim "$sim" --out "$scratch/bugs" --sample 2 --first 0 --budget 3min
    else
        skip "published bugs: micromamba or the servers cannot be installed"
    fi
}

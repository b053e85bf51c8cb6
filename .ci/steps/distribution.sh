# What users of a release depend on: the Rust API, and the ways to install `sim`.

# Compares the API with that of the latest release, if the step is named or a declaration has changed.
step_api() {
    local changed
    if has_changed '^\.ci/api/'; then show python3 -B .ci/api/tests.py; fi
    changed=$(changed_files | python3 .ci/api/declarations.py "${base_commit:-none}")
    is_named || [ -n "$changed" ] || { echo "No public declaration has changed."; return; }
    if ! git cat-file -e "$(tail -n 1 .ci/releases.txt)^{commit}" 2>/dev/null; then
        skip "the released API: this clone does not have the commit of the latest release"
        return
    fi
    with_lint_build show .ci/api/check . --workspace
    if is_named || grep -qE '^runner/tokio/(src/|Cargo\.toml)' <<<"$changed"; then
        with_lint_build show .ci/api/check runner/tokio -p sim-tokio -p sim-tokio-system -p sim-os -p sim-core
    fi
}

# The tool's own profile optimises its 400 dependencies as one unit, which takes longer than the whole comparison.
install_semver_checks() {
    local levels=(--config profile.release.opt-level=0 --config profile.release.lto=false --config profile.release.codegen-units=16)
    set_opt_level release 1 cargo-semver-checks trustfall{,_core,_rustdoc,-rustdoc-adapter} rustdoc-types \
        async-graphql-{parser,value} pest ron serde_json
    show cargo install --locked --root "$kept_tools" "${levels[@]}" cargo-semver-checks
}

step_released() {
    cargo semver-checks --version >/dev/null 2>&1 || install_semver_checks
    show .ci/released
}

# Installs `sim`, and runs the main job in a folder that has never seen the project.
install_and_run() { # a name for the source, then the arguments of `cargo install`
    local root=$scratch/installed/$1
    shift
    show cargo install --quiet --root "$root" --target-dir "$release_target" "$@"
    (cd "$root" && bin/sim run partition --seeds 10000 2>errors) || { cat "$root/errors"; exit 1; }
    # A build without overflow checks prints a warning when it starts.
    ! grep warning "$root/errors" || exit 1
    (cd "$root" && bin/sim show partition) | cmp - scenarios/partition.yaml
}

# Runs the test of docs/guides/libraries.md in a crate that has sim as one dev-dependency.
test_existing_crate() { # a name for the source, the keys of the dependency, then further arguments of `cargo test`
    local root=$scratch/existing/$1
    mkdir -p "$root/tests"
    cp protocols/libraries/tests/crdts.rs "$root/tests"
    cp Cargo.lock "$root"
    cat >"$root/Cargo.toml" <<EOF
[workspace]
[package]
name = "existing"
edition = "2024"
[dev-dependencies]
crdts = { version = "7", default-features = false, features = ["num"] }
sim-runner = { package = "sim-runner-lib", $2, default-features = false, features = ["seed-hash-maps"] }
EOF
    (cd "$root" && show cargo test --quiet --target-dir "$release_target" "${@:3}")
}

step_install() {
    needs_release_build
    install_and_run packages --locked --path target/package/crates/sim-runner
    # Only Raft: the packages have shown that the other protocols build.
    local levels=()
    set_opt_level release 0 "${command_layers[@]}"
    install_and_run git --locked --no-default-features "${levels[@]}" --git "file://$PWD" sim-runner
    test_existing_crate git "git = \"file://$PWD\""
    test_existing_crate packages 'version = "0.1"' --config "$PWD/target/package/crates/.cargo/config.toml"
    # A new crate depends on the URL and revision that `sim` was installed from.
    (
        revision=$(git rev-parse HEAD) url=file://$PWD
        cd "$scratch/installed/git"
        bin/sim new mine --workload register
        grep -F "git = \"$url\", rev = \"$revision\"" mine/Cargo.toml
        cd mine
        show cargo run --quiet --target-dir "$release_target" -- run swarm --seeds 200
    )
}

# The ways to install `sim`.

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

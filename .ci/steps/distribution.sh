# What users of a release depend on: the Rust API, and the ways to install `sim`.

step_released() {
    if ! cargo semver-checks --version >/dev/null 2>&1; then
        show cargo install --locked --root "$scratch" cargo-semver-checks
        PATH=$scratch/bin:$PATH
    fi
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

step_install() {
    needs_release_build
    install_and_run packages --locked --path target/package/crates/sim-runner
    # Only Raft: the packages have shown that the other protocols build.
    install_and_run git --locked --no-default-features --git "file://$PWD" sim-runner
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

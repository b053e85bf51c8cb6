# Checks that run no simulation.

# Every workspace of the repository. Those after the first are separate because they patch tokio, need another
# toolchain, or have large dependencies.
workspaces=(
    . runner/tokio runner/tokio/conformance/real protocols/libraries runner/fuzz sim-core/benches/stateright .ci/mutants
    sim-core/benches/peers
)

step_format() {
    local workspace
    for workspace in "${workspaces[@]}"; do
        show cargo fmt --manifest-path "$workspace/Cargo.toml" --all --check
    done
}

step_lint() {
    local workspace target=${CARGO_TARGET_DIR:-$PWD/target}
    for workspace in "${workspaces[@]}"; do
        is_nightly || [ "$workspace" = . ] || has_changed "^$workspace/.*\.(rs|toml)$" || continue
        # One target folder lets the workspaces share dependencies. Nothing is linked, so libFuzzer need not be built.
        (cd "$workspace" && CUSTOM_LIBFUZZER_PATH=unused/libfuzzer.a show cargo clippy --target-dir "$target" \
            --workspace --all-targets -- -D warnings)
    done
    # As a crate from `sim new` uses it.
    show cargo clippy -p sim-runner-lib --no-default-features -- -D warnings
    if has_target wasm32-unknown-unknown; then
        show cargo clippy -p sim-runner-lib --target wasm32-unknown-unknown -- -D warnings
    else
        skip "lints for the browser: the target wasm32-unknown-unknown cannot be installed"
    fi
    lint_scripts
}

# The scripts of the HTML timeline and the HTML report.
lint_scripts() {
    local tools=.ci/javascript
    if ! npm ci --prefix "$tools" --ignore-scripts --no-audit --no-fund >/dev/null 2>&1; then
        skip "the scripts of the HTML views: npm cannot install ESLint and TypeScript"
        return
    fi
    show "$tools/node_modules/.bin/eslint" --config "$tools/eslint.config.mjs" runner/crates/view/src
    show "$tools/node_modules/.bin/tsc" --project "$tools"
}

step_docs() { RUSTDOCFLAGS="-D warnings" show cargo doc --workspace --no-deps; }

# Starts `lint` and `docs` in the background, unless that has happened.
static_job=
start_static_checks() {
    [ -z "$static_job" ] || return 0
    # Other steps run rustup too, which is not safe to run twice at once.
    has_target wasm32-unknown-unknown || true
    (
        renice -n 19 -p "$(exec sh -c 'echo $PPID')" >/dev/null || true
        # Cargo locks its target folder, which the other steps need.
        export CARGO_TARGET_DIR=$PWD/target/lint
        step_lint
        step_docs
    ) >"$scratch/static.log" 2>&1 &
    static_job=$!
}

finish_static_checks() {
    [ "$static_job" != finished ] || return 0
    start_static_checks
    wait "$static_job" || { cat "$scratch/static.log"; exit 1; }
    cat "$scratch/static.log"
    static_job=finished
}

step_workflows() {
    if has_tool shellcheck; then
        show shellcheck --external-sources --check-sourced .ci/{run,packages,release,released} \
            sim-core/benches/{instructions,peers,swarms}.sh
    else
        skip "the CI scripts: shellcheck is not installed"
    fi
    if has_tool actionlint; then
        show actionlint .github/workflows/*.yml
    else
        skip "the workflows: actionlint is not installed"
    fi
}

# Advisories need the network, so the nightly workflow checks those.
step_dependencies() {
    if has_tool cargo-deny; then
        show cargo deny --all-features check --config .ci/deny.toml --hide-inclusion-graph bans licenses sources
    else
        skip "the dependencies: cargo-deny is not installed"
    fi
}

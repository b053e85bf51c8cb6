# Checks that run no simulation.

# Every workspace of the repository. Those after the first are separate because they patch tokio, need another
# toolchain, or have large dependencies.
workspaces=(
    . runner/tokio runner/tokio/conformance/real protocols/libraries runner/fuzz sim-core/benches/stateright .ci/mutants
    sim-core/benches/peers sim-core/serve
)

is_selected() { is_nightly || [ "$1" = . ] || has_changed "^$1/.*\.(rs|toml)$"; }

# The static checks have a target folder of their own, because Cargo locks it and they run beside the other steps.
lint_target=$PWD/target/lint

step_format() {
    local workspace
    for workspace in "${workspaces[@]}"; do
        ! is_quick || is_selected "$workspace" || continue
        show cargo fmt --manifest-path "$workspace/Cargo.toml" --all --check
    done
}

step_lint() {
    local workspace
    export CARGO_TARGET_DIR=$lint_target
    for workspace in "${workspaces[@]}"; do
        is_selected "$workspace" || continue
        # Nothing is linked, so libFuzzer need not be built.
        (cd "$workspace" && CUSTOM_LIBFUZZER_PATH=unused/libfuzzer.a show cargo clippy --keep-going \
            --workspace --all-targets -- -D warnings)
    done
    if ! is_quick || has_changed '\.(m?js|ts)$|^\.ci/javascript/'; then lint_scripts; fi
    ! is_quick || return 0

    export CARGO_INCREMENTAL=0
    if has_target wasm32-unknown-unknown; then
        show cargo clippy -p sim-runner-lib --target wasm32-unknown-unknown -- -D warnings
    else
        skip "lints for the browser: the target wasm32-unknown-unknown cannot be installed"
    fi
}

# Cargo unifies the features of all packages that it builds together, which hides a missing one from every other step.
step_features() {
    local flags code=0
    export CARGO_TARGET_DIR=$lint_target CARGO_INCREMENTAL=0
    cargo metadata --no-deps --format-version 1 | python3 .ci/feature_sets.py >"$scratch/feature_sets"
    while read -r -a flags; do
        show cargo clippy --quiet --lib "${flags[@]}" -- -D warnings || code=1
    done <"$scratch/feature_sets"
    return $code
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

# Runs a command with the variables that `cargo clippy -- -D warnings` sets. rustdoc needs the metadata of each
# dependency, and Cargo then reuses what `lint` has compiled.
with_lint_build() {
    CARGO_TARGET_DIR=$lint_target RUSTC_WORKSPACE_WRAPPER=$(rustc --print sysroot)/bin/clippy-driver \
        CLIPPY_ARGS=-D__CLIPPY_HACKERY__warnings__CLIPPY_HACKERY__ "$@"
}

step_docs() { RUSTDOCFLAGS="-D warnings" with_lint_build show cargo doc --workspace --no-deps --keep-going; }

step_workflows() {
    ! is_quick || is_named || has_changed '^\.ci/|^\.github/workflows/|\.sh$' || return 0
    if has_tool shellcheck; then
        show shellcheck --external-sources --check-sourced .ci/{run,packages,release,swarms,if-affected} \
            .ci/{mutants/run,outages/run} .ci/outages/{common,apps/*}/*.sh \
            sim-core/benches/{instructions,peers,swarms}.sh
    else
        skip "the CI scripts: shellcheck is not installed"
    fi
    lint_python .ci/{affected,feature_sets,pack_wheel}.py
    lint_python .ci/reference/*.py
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

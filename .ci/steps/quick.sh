# What `.ci/run quick` selects. It uses the build of `cargo test --workspace`, with the default toolchain.

affected() { changed_files | python3 .ci/affected.py "$1"; }

# Selecting packages with `-p` would change the features of their dependencies, and so would build those again.
affected_tests() {
    local packages
    packages=$(affected packages)
    # Unlike `--tests`, this also builds the examples, which some tests run.
    show cargo test --workspace --no-run --quiet
    AFFECTED=$packages show cargo test --workspace --tests --no-fail-fast --quiet \
        --config "target.'cfg(all())'.runner = ['$PWD/.ci/if-affected']" -- --skip ledger::every_scenario
}

print_left_to_full_run() {
    local step remaining=()
    for step in "${commit_steps[@]}"; do
        has_finished "$step" || remaining+=("$step")
    done
    fold -s -w 120 <<END

=== Affected by the $(changed_files | grep -c '') files that changed since ${base_commit:0:12}
packages: $(affected packages)
protocols: $(affected protocols)

=== Left to the full run
the steps ${remaining[*]}
the ledger's rows of other protocols
the tests of other packages, the examples in documentation, and the oldest supported Rust
Clippy for WebAssembly
END
}

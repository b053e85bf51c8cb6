# Cargo's tests, in every workspace.
#
# Tests of the main workspace always name `--workspace`. A single package would get other features, and so would be
# built again.

step_tests() {
    if is_quick; then affected_tests; else with_oldest_rust cargo test --workspace --no-fail-fast; fi
}

# `tests` compares the runs of the debug build with the ledger, so the two steps show that both builds agree.
step_ledger() {
    # The steps `linux` and `service` check the rows that need ptrace or a build of their own.
    local compare=(cargo test --workspace --test scenarios ledger:: -- --ignored --skip under_ptrace --skip tokio_service) selected
    if is_quick; then
        selected=$(affected protocols)
        if [ -n "$selected" ]; then
            PROTOCOLS=$selected show "${compare[@]}"
        elif is_named; then
            show "${compare[@]}"
        fi
    else
        needs_release_build
        SIM=$sim with_oldest_rust "${compare[@]}"
    fi
}

# The tests of the command line that take long without optimisation. These are all ignored tests that no other step runs.
step_slow() {
    needs_release_build
    SIM=$sim with_oldest_rust cargo test --workspace --test cli -- --ignored \
        --skip stored_files:: --skip sabotage:: --skip own:: --skip learns:: --skip under_ptrace --skip in_gdb --skip slurm
}

# CHROMIUM can name another browser.
find_chromium() { command -v "${CHROMIUM:-chromium}" || command -v chromium-browser || command -v google-chrome; }

has_chromium() {
    find_chromium >/dev/null || has_packages chromium || return
    CHROMIUM=$(find_chromium) && export CHROMIUM
}

step_browser() {
    has_chromium || { skip "the HTML timeline: Chromium cannot be installed"; return; }
    with_oldest_rust cargo test --workspace --test browser -- --ignored --skip site:: --test-threads 2
    command -v firefox-esr >/dev/null || has_packages firefox-esr || { skip "links and saving in Firefox: it cannot be installed"; return; }
    FIREFOX=firefox-esr with_oldest_rust cargo test --workspace --test browser -- --ignored --test-threads 2 links:: saving::
}

step_site() {
    has_target wasm32-unknown-unknown || { skip "the static site: wasm32-unknown-unknown cannot be installed"; return; }
    export SITE=${SITE:-$scratch/site}
    show runner/crates/web/build "$SITE"
    show cargo clippy -p sim-web --target wasm32-unknown-unknown -- -D warnings
    has_chromium || { skip "the static site in a browser: Chromium cannot be installed"; return; }
    with_oldest_rust cargo test --workspace --test browser site:: -- --ignored --test-threads 2
}

# Redraws the pictures of the manual.
step_pictures() {
    has_chromium || { echo "the pictures need Chromium" >&2; exit 1; }
    BLESS=1 with_oldest_rust cargo test --workspace --test browser pictures -- --ignored
    # The stored table of this grid does not have the distribution.
    show cargo run --quiet -- run raft/election_timeouts --quiet --out "$out"
    cp "$out/raft/election_timeouts/leader_elected_within.svg" .github/pages/election_times.svg
    # With fewer colours, the files are a third of the size.
    if command -v pngquant >/dev/null; then
        pngquant --force --ext .png --skip-if-larger .github/pages/*.png
    else
        skip "compressing the pictures: pngquant is not installed"
    fi
}

# Shrinks and explains the known flaws without their switches.
step_diagnosis() {
    needs_release_build
    local flaws=1/20
    ! is_nightly || flaws=1/1
    SIM=$sim SHARD=${SHARD:-$flaws} with_oldest_rust cargo test --workspace --test scenarios diagnosis:: -- --ignored --nocapture
}

# The commands in the manual and the controls of its examples, run by the release build because many are large sweeps.
step_manual() {
    needs_release_build
    SIM=$sim with_oldest_rust cargo test --workspace --test manual -- --ignored --skip tutorial::
    is_nightly || { echo "the controls of the worked examples" >>"$scratch/deferred"; return; }
    SIM=$sim with_oldest_rust cargo test --workspace --test scenarios controls:: -- --ignored
}

# The scenario loader on damaged input. libFuzzer needs a build of its own, so it only runs at night.
step_loader() {
    if is_nightly && cargo +nightly fuzz --version >/dev/null 2>&1; then
        cd runner || exit
        mkdir -p fuzz/corpus/loader
        local corpus=(fuzz/corpus/loader tests/bad tests/good ../scenarios) files
        # libFuzzer runs each file before it mutates any, so a time limit could expire before the first mutation.
        # `-runs` also counts the files.
        files=$(find "${corpus[@]}" -type f | wc -l)
        show cargo +nightly fuzz run loader "${corpus[@]}" -- -runs=$((files + 2000))
        return
    fi
    ! is_nightly || skip "the loader under libFuzzer: cargo-fuzz and a nightly toolchain are not installed"
    LOADER_SECONDS=10 LOADER_SEED=${FIRST:-0} with_oldest_rust cargo test --quiet --workspace --test scenarios loader
}

step_tutorial() {
    with_oldest_rust cargo test --workspace --test manual -- --ignored tutorial::
}

# The starters and the examples of the latest release, unchanged. At night, also the crates that `sim new` writes today.
step_starters() {
    local tests=(stored_files::crates:: sabotage::)
    if is_nightly; then
        tests+=(own::)
    else
        # Each of these compiles the simulator, or each starter of a workload, once more.
        tests+=(--skip tokio_service --skip hash_maps --skip each_workload)
        echo "the release's tokio starter, its example with hash maps, and the scenarios of workloads" >>"$scratch/deferred"
    fi
    with_oldest_rust cargo test --workspace --test cli -- --ignored --test-threads 1 --skip under_ptrace "${tests[@]}"
}

# Every broken in-process system, with every workload and schedule. `tests` runs a sample.
step_sabotage() {
    with_oldest_rust cargo test --workspace --test sabotage -- --ignored --nocapture
}

# Runs `cargo test`, and keeps the fingerprints that the tests print. It fails if they print none. The other output of
# passing tests is hidden, because it has the reports of the flaws that they expect to find.
test_with_fingerprints() { # the profile, and further arguments
    local file=$scratch/fingerprints.$1
    show cargo test --no-fail-fast --profile "$@" -- --show-output | tee "$file.log" |
        awk '/^successes:$/ { is_hidden = 1 } /^(failures:$|test result:)/ { is_hidden = 0 } !is_hidden'
    grep '^fingerprints of ' "$file.log" | sort >"$file"
}

# The debug build and the release build gave the same runs.
compare_fingerprints() { show diff "$scratch"/fingerprints.{test,release}; }

# Tokio services under `swarm: all`. They have no libraries, and nothing is optimised, so that their build is short.
step_service() {
    local levels=()
    set_opt_level dev 0 sim-core rand_chacha
    (cd runner/tokio && show cargo test --locked --target-dir ../../target/service "${levels[@]}" --package sim-tokio --test default_swarm --test slow_and_stopping --test paused_kernel)
    (cd runner/tokio && show cargo build --locked --target-dir ../../target/service "${levels[@]}" --package sim-tokio --example counter_service)
    SERVICE=target/service/debug/examples/counter_service with_oldest_rust cargo test --workspace --test scenarios tokio_service -- --ignored
}

step_tokio() {
    # The starters and the tutorial have the same profile, and many of the same dependencies.
    export CARGO_TARGET_DIR=$PWD/target/starters CARGO_INCREMENTAL=0
    # The two excluded packages build large libraries of other projects.
    (cd runner/tokio && test_with_fingerprints test --workspace --exclude sim-tokio-published --exclude sim-tokio-peer)
    (cd runner/tokio/conformance/real && show cargo test)
    is_nightly || return 0
    (cd runner/tokio && test_with_fingerprints release --workspace)
    compare_fingerprints
    (cd runner/tokio && show cargo test --workspace --release --test pitfalls -- --ignored)
    tokio_ecosystem
}

# Large published crates on the simulated tokio, and its API against that of the real one.
tokio_ecosystem() {
    (cd runner/tokio/ecosystem && show cargo fmt --check)
    (cd runner/tokio/ecosystem && show cargo clippy --workspace --all-targets -- -D warnings)
    (cd runner/tokio/ecosystem && show cargo test)
    if rustup run nightly rustdoc --version >/dev/null 2>&1; then
        (cd runner/tokio/conformance/real && show cargo test --features api --test api -- --nocapture)
    else
        skip "the comparison with tokio's API: a nightly toolchain is not installed"
    fi
}

step_libraries() {
    cd protocols/libraries || exit
    local levels=()
    set_opt_level dev 0 "${command_layers[@]}" sim-scenario sim-run
    set_opt_level release 0 "${command_layers[@]}"
    test_with_fingerprints test "${levels[@]}"
    test_with_fingerprints release "${levels[@]}"
    compare_fingerprints
}

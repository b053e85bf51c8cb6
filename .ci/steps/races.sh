# Races between system calls. The tests of sim-linux run a sample of the C program. This uses kernel.sh.

check_race_program() { # its name
    local race
    for race in lost-update check-then-act early-unlock; do
        expect_sim 1 "wrong: $race" run races.yaml --set "config.command=./$1 $race" --fail-fast
    done
    expect_sim 0 '^PASSED' run races.yaml --set "config.command=./$1 correct" --seeds "${SEEDS:-1000}"
}

check_wal_reset() {
    local sweep=(run sqlite.yaml) first
    show cc wal-reset.c -lsqlite3 -o wal-reset
    expect_sim 1 'lost rows' run sqlite.yaml --fail-fast
    for first in 0 1000 2000; do
        expect_sim 1 'lost rows' "${sweep[@]}" --seeds "$first..$((first + 200))" --fail-fast --out "$first"
        expect_sim 0 '^pauses +[0-9,]+ +[1-3]$' shrink "$first"/sqlite/failures/*.json --budget 10min
    done
    if micromamba create --quiet --yes --prefix "$PWD/fixed" --channel conda-forge 'libsqlite>=3.51.3' >/dev/null 2>&1; then
        expect_sim 0 '^PASSED' "${sweep[@]}" --set "config.image=[$PWD/fixed/lib]" \
            --set "config.env.LD_LIBRARY_PATH=$PWD/fixed/lib"
    else
        skip "a fixed SQLite: it cannot be installed from conda-forge"
    fi
}

step_races() {
    needs_release_build
    runs_linux_programs || { skip "races: this machine cannot run Linux programs"; return; }
    cp -r .ci/races "$scratch/races"
    cp runner/servers/libraries/{sqlite.yaml,wal-reset.c} "$scratch/races"
    show cc -O2 -s -pthread runner/crates/linux/tests/guests/races.c -o "$scratch/races/races-c"
    pushd "$scratch/races" >/dev/null || exit
    check_race_program races-c
    expect_sim 1 'wrong: broken-lock' run races.yaml --set 'config.command=./races-c broken-lock' --seeds 2000 --fail-fast
    show rustc --edition 2024 -O -C strip=symbols races.rs -o races-rust
    check_race_program races-rust
    if has_go; then
        CGO_ENABLED=0 show go build -ldflags=-s -o races-go races.go
        check_race_program races-go
    else
        skip "races in Go: Go cannot be installed"
    fi
    if has_packages libsqlite3-dev; then check_wal_reset; else skip "SQLite's race: libsqlite3-dev cannot be installed"; fi
    popd >/dev/null || exit
    check_test_suites --pauses memory
}

# What the steps share: output, tools, the release build, and the sample. `.ci/run` sets `tier`, `named_steps`
# and `scratch`.

# Results are kept if OUT names a folder.
out=${OUT:-$scratch/results}

show() { printf '\n=== %s\n' "$*"; "$@"; }

# Records that something was not checked. The summary lists it.
skip() {
    printf '\n=== not checked: %s\n' "$*"
    echo "$*" >>"$scratch/skipped"
}

is_nightly() { [ "$tier" = nightly ]; }
is_quick() { [ "$tier" = quick ]; }

# Whether the command line names the steps. Such a step must not skip itself because nothing has changed.
is_named() { [ -n "$named_steps" ]; }

# Puts a program on the PATH. If it is missing, installs it from conda-forge, where micromamba is available.
kept_tools=$PWD/target/tools
PATH=$PATH:$kept_tools/bin
has_tool() {
    command -v "$1" >/dev/null && return
    rm -rf "${kept_tools:?}/$1"
    micromamba create --quiet --yes --prefix "$kept_tools/$1" --channel conda-forge "$1" >/dev/null 2>&1 || return
    mkdir -p "$kept_tools/bin"
    ln -sf "$kept_tools/$1/bin/$1" "$kept_tools/bin"
}

# Installs Debian's packages, unless they are there. That changes the machine, so it needs CI or INSTALL_PACKAGES.
has_packages() {
    [ "$(dpkg-query --show --showformat '${db:Status-Status}\n' "$@" 2>&1 | sort -u)" != installed ] || return 0
    if [ -z "${CI:-}${INSTALL_PACKAGES:-}" ]; then
        echo "install $*, or set INSTALL_PACKAGES=1 to let this script do so" >&2
        return 1
    fi
    local apt=(env DEBIAN_FRONTEND=noninteractive apt-get --yes --no-install-recommends)
    [ "$(id -u)" = 0 ] || apt=(sudo --non-interactive "${apt[@]}")
    { "${apt[@]}" update && "${apt[@]}" install "$@"; } >/dev/null 2>&1
}

has_target() { [ -d "$(rustc --print target-libdir --target "$1")" ] || rustup target add "$1" >/dev/null 2>&1; }

# Runs a command with the oldest supported Rust. The tests use that version, and everything else the default one.
oldest_rust=$(sed -n 's/^rust-version = "\(.*\)"$/\1/p' Cargo.toml)
with_oldest_rust() {
    if [ ! -f "$scratch/toolchain" ]; then
        : >"$scratch/toolchain"
        if rustup toolchain install "$oldest_rust" --profile minimal --no-self-update >/dev/null 2>&1; then
            echo "$oldest_rust" >"$scratch/toolchain"
        else
            skip "the oldest supported Rust: $oldest_rust cannot be installed, so the tests use the default toolchain"
        fi
    fi
    if [ -s "$scratch/toolchain" ]; then show env "RUSTUP_TOOLCHAIN=$oldest_rust" "$@"; else show "$@"; fi
}

# Adds the flags that give some packages another optimisation level to the caller's array `levels`.
set_opt_level() { # the profile, the level, and the packages
    local package
    for package in "${@:3}"; do levels+=(--config "profile.$1.package.$package.opt-level=$2"); done
}

# These large layers take little of the time of a sweep, so only the nightly release build optimises them.
command_layers=(sim-histories sim-search sim-view sim-runner-lib minijinja)

# The release build comes from the packages as they would be published, because that is what users install.
release_target=$PWD/target/package/build
sim=$release_target/release/sim
step_release_build() {
    local levels=()
    is_nightly || set_opt_level release 0 "${command_layers[@]}"
    show .ci/packages || return
    (cd target/package/crates/sim-runner && cargo build --release "${levels[@]}" --bin sim --example peer --target-dir "$release_target")
}

# Makes sure that `$sim` is built, or else ends the step.
needs_release_build() {
    if is_in_background release_build; then
        await release_build
    elif ! has_finished release_build; then
        run_step release_build
    fi
    has_passed release_build || { echo "this step needs the release build, which failed" >&2; exit 1; }
}

# The commit that changes are measured from. A quick run starts from what has been pushed, and the others from the last
# commit that is at least a day older than HEAD, or from the latest release if that is newer.
default_base() {
    if is_quick; then
        git merge-base HEAD '@{upstream}' 2>/dev/null || git merge-base HEAD main 2>/dev/null || git rev-parse HEAD
    else
        local old release
        old=$(git rev-list -1 --before="@$(($(git log -1 --format=%ct) - 86400))" HEAD)
        release=$(tail -n 1 .ci/releases.txt)
        if git merge-base --is-ancestor "$old" "$release" 2>/dev/null; then echo "$release"; else echo "$old"; fi
    fi
}
base_commit=${BASE:-$(default_base)}

# The files that changed since that commit, committed or not. If there is no such commit, every file counts as changed.
# A step may ask from a scratch folder.
checkout=$PWD
changed_files() {
    git -C "$checkout" diff --name-only --no-renames "${base_commit:-none}" -- 2>/dev/null || git -C "$checkout" ls-files
    git -C "$checkout" ls-files --others --exclude-standard
}

# Whether the path of a changed file matches a regular expression.
has_changed() { grep -qE "$1" <<<"$(changed_files)"; }

# Whether a long check runs: always at night or if its step is named, and otherwise if a changed path matches a regular
# expression.
is_due() { # what is checked, and the expression
    if is_nightly || is_named || has_changed "$2"; then return 0; fi
    echo "$1" >>"$scratch/deferred"
    return 1
}

# An empty SHARD is valid, because the nightly workflow passes one to each step that it does not divide.
if ! [[ ${SHARD:-1/1} =~ ^([1-9][0-9]*)/([1-9][0-9]*)$ ]] || ((BASH_REMATCH[1] > BASH_REMATCH[2])); then
    echo "SHARD is \"$SHARD\", but must be K/N with K from 1 to N, such as 2/8" >&2
    exit 2
fi
shard_number=${BASH_REMATCH[1]} shard_count=${BASH_REMATCH[2]}

# Keeps the lines of standard input that belong to SHARD.
shard() { awk -v k="$shard_number" -v n="$shard_count" '(NR - 1) % n == k - 1'; }

# The protocols whose scenarios or code changed, or that depend on a crate that did.
changed_protocols() {
    local name
    for name in $(changed_files | sed -n 's|^scenarios/\([^/]*\)/.*\.yaml$|\1|p' | sort -u); do
        [ ! -d "protocols/crates/$name" ] || echo "$name"
    done
    for name in $(changed_files | sed -n 's|^protocols/crates/\([^/]*\)/src/.*|\1|p' | sort -u); do
        cargo tree --invert "sim-${name//_/-}" --edges normal --prefix none |
            sed -n 's|.*/protocols/crates/\([^/)]*\)).*|\1|p'
    done
}

# Keeps at most this many lines of standard input, evenly spaced.
evenly_spaced() {
    awk -v most="$1" '{ lines[NR] = $0 } END { for (i = 1; i <= NR; i++) if (i * most % NR < most) print lines[i] }'
}

# The protocols for the long checks. The sample is limited, so that a large change fits in the time of a run. The ledger
# compares the behaviour of all protocols.
protocols() {
    if is_nightly; then
        ls protocols/crates
        echo maelstrom
        return
    fi
    {
        echo raft
        ! has_changed '^(runner/crates/programs|scenarios/maelstrom)/' || echo maelstrom
        ! has_changed '^(sim-core/(checkers/|derive/)?|protocols/|runner/crates/(scenario|run)/)src/' ||
            printf '%s\n' protocols/crates/* | sed 's|.*/||' | evenly_spaced 5
        changed_protocols | sort -u | evenly_spaced 8
    } | sort -u
}

# The starter `compose`, on images that umoci and skopeo build from Debian's packages. This uses servers.sh.

# Writes an image whose first layer has some files of the host and their libraries, and whose second removes a file.
build_image() { # its tag in the layout, and the files
    local image=layout:$1 files=bundle/rootfs
    umoci new --image "$image"
    umoci unpack --rootless --image "$image" bundle
    cp -rL --parents "${@:2}" $files
    { find "${@:2}" \( -name '*.so' -o -path '*/bin/*' \) -exec ldd {} + || true; } |
        { grep -oP '\s\K/\S+' || true; } | sort -u | xargs --no-run-if-empty cp --parents --target-directory $files
    if [ "$1" = busybox ]; then for tool in sh sleep timeout wget; do ln -s busybox "$files/bin/$tool"; done; fi
    touch $files/removed
    umoci repack --refresh-bundle --image "$image" bundle
    rm $files/removed
    umoci repack --image "$image" bundle
    rm -rf bundle
}

build_starter_images() {
    local copy=(skopeo --insecure-policy copy --quiet)
    mkdir images
    umoci init --layout layout
    build_image redis /usr/bin/redis-{server,cli}
    build_image python /usr/bin/python3 "$(python3 -c 'import os; print(os.path.dirname(os.__file__))')"
    build_image busybox /bin/busybox
    "${copy[@]}" oci:layout:redis oci:images/redis:7
    "${copy[@]}" oci:layout:python docker-archive:images/python.tar:python:3-slim
    "${copy[@]}" --dest-compress-format zstd oci:layout:busybox oci-archive:images/busybox.tar:musl
}

sabotage_shop() { # what to expect, and an edit of the application
    sed "$2" intact.py >shop.py
    expect_sim 1 "$1" "${one_crash[@]}"
}

check_compose() {
    local fixed=(run swarm.yaml --set config.vars.APPENDFSYNC=always)
    local one_crash=("${fixed[@]}" --set 'swarm=~' --set 'run={ for: 4s, seeds: 1 }'
        --set "faults=[{ crash: 'db,shop', at: 2s, until: 2500ms }]")
    local -x SIM_CACHE_DIR=$scratch/image-cache
    build_starter_images
    expect_sim 0 '^PASSED' "${fixed[@]}" --seeds "$(is_nightly && echo 100 || echo 4)"
    expect_sim 1 '^FAILED: assertions' run swarm.yaml --fail-fast
    replays assertions
    if is_nightly; then
        shrinks
        rows_match_their_files "${fixed[@]}"
        released_starter_passes compose --set config.vars.APPENDFSYNC=always --set "config.images=$PWD/images"
        expect_sim 0 'appendonly' explain "$failure" --no-shrink --budget 20s
    fi

    expect_sim 0 '^PASSED' "${one_crash[@]}" --set 'config.tests.first_a={ on: tester, run: sh -c "test ! -e /removed" }'
    cp shop.py intact.py
    sabotage_shop 'takes no orders' 's/"SET /"BROKEN /'
    sabotage_shop 'is gone' 's/ placed"/ placed EX 1"/'
    sabotage_shop '^FAILED: still_works' \
        's|^ThreadingHTTP|import os, time\nif os.path.exists("/used"): time.sleep(999)\nos.mkdir("/used")\n&|'

    "$sim" new redis --server redis >/dev/null
    cp -r images redis
    pushd redis >/dev/null || exit
    expect_sim 0 '^PASSED' run swarm.yaml --set config.root=redis:7
    popd >/dev/null || exit
}

step_containers() {
    needs_release_build
    runs_linux_programs || { skip "containers: this machine cannot run Linux programs"; return; }
    with_server compose umoci skopeo busybox redis-server python3-redis
}

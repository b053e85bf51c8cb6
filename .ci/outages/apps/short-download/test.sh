#!/bin/sh
# shellcheck shell=dash disable=SC3028 # BusyBox has RANDOM
set -e
version=v$$x$RANDOM
copy=/tmp/$version
trap 'rm -f "$copy"' EXIT

expect_intact() { cmp -s "$copy" /www/package || { echo "version $1 is damaged"; exit 1; }; }

smoke() {
    request GET "mirror/package/$version" >"$copy"
    expect_intact "$version"
}

driver() {
    if request GET "mirror/package/$version" >"$copy"; then
        expect_intact "$version"
    else
        echo "$version" >>/tmp/unchecked
    fi
}

check() {
    echo "$version" >>/tmp/unchecked
    while read -r unchecked; do
        retry request GET "mirror/package/$unchecked" >"$copy"
        expect_intact "$unchecked"
    done </tmp/unchecked
}

"$1"

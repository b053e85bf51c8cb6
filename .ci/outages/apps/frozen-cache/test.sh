#!/bin/sh
# shellcheck shell=dash disable=SC3028 # BusyBox has RANDOM
set -e
quantity=$((RANDOM % 10 + 1))

expect_right() { [ "$1" = $((quantity * 25)) ] || { echo "$quantity items cost $1"; exit 1; }; }

smoke() {
    price=$(request GET web/prices/$quantity)
    expect_right "$price"
}

driver() {
    price=$(request GET web/prices/$quantity) || exit 0
    expect_right "$price"
}

check() { retry sh /test.sh smoke; }

"$1"

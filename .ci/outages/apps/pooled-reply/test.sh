#!/bin/sh
# shellcheck shell=dash disable=SC3028 # BusyBox has RANDOM
set -e
user=u$$x$RANDOM

expect_own() { [ "$2" = "$1@example.com" ] || { echo "user $1 was shown: $2"; exit 1; }; }

smoke() {
    request PUT "web/users/$user/$user@example.com"
    address=$(request GET "web/users/$user")
    expect_own "$user" "$address"
}

driver() {
    request PUT "web/users/$user/$user@example.com" || exit 0
    echo "$user" >>/tmp/users
    address=$(request GET "web/users/$user") || exit 0
    expect_own "$user" "$address"
}

check() {
    : >>/tmp/users
    while read -r known; do
        address=$(retry request GET "web/users/$known")
        expect_own "$known" "$address"
    done </tmp/users
    retry sh /test.sh smoke
}

"$1"

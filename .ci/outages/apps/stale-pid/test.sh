#!/bin/sh
# shellcheck shell=dash disable=SC3028 # BusyBox has RANDOM
set -e

smoke() {
    page=$(request GET web/index.html)
    [ "$page" = welcome ] || { echo "the page says: $page"; exit 1; }
}

driver() {
    page=$(request GET web/index.html) || exit 0
    [ "$page" = welcome ] || { echo "the page says: $page"; exit 1; }
}

check() { retry sh /test.sh smoke; }

"$1"

#!/bin/sh
# shellcheck shell=dash disable=SC3028 # BusyBox has RANDOM
set -e
banner=sale$$x$RANDOM

smoke() {
    request PUT "web/banner/$banner" >/dev/null
    page=$(request GET web/)
    [ "$page" = "shop: $banner" ] || { echo "the page says: $page"; exit 1; }
}

driver() { request PUT "web/banner/$banner" >/dev/null || true; }

check() { retry sh /test.sh smoke; }

"$1"

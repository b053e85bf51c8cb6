#!/bin/sh
# shellcheck shell=dash disable=SC3028 # BusyBox has RANDOM
set -e

smoke() {
    first=$(request POST web1/invoices)
    second=$(request POST web2/invoices)
    [ "$second" -gt "$first" ] || { echo "INV$second came after INV$first"; exit 1; }
}

driver() {
    for instance in web1 web2; do request POST $instance/invoices >/dev/null || true; done
}

check() {
    retry sh /test.sh smoke
    numbers=$(retry request GET web1/invoices)
    expected=0
    for number in $numbers; do
        [ "$number" = $((expected += 1)) ] || { echo "INV$number is filed in place $expected"; exit 1; }
    done
}

"$1"

#!/bin/sh
# shellcheck shell=dash disable=SC3028 # BusyBox has RANDOM
set -e

smoke() {
    first=$(request POST web/tickets)
    second=$(request POST web/tickets)
    [ "$second" -gt "$first" ] || { echo "ticket $second came after $first"; exit 1; }
}

driver() {
    ticket=$(request POST web/tickets) || exit 0
    echo "$ticket" >>/tmp/tickets
}

check() {
    ticket=$(retry request POST web/tickets)
    echo "$ticket" >>/tmp/tickets
    twice=$(sort /tmp/tickets | uniq -d)
    [ -z "$twice" ] || { echo "handed out twice: $twice"; exit 1; }
}

"$1"

#!/bin/sh
# shellcheck shell=dash disable=SC3028 # BusyBox has RANDOM
set -e
job=j$$x$RANDOM

await() { # a job, and how many seconds it may take
    waited=0
    until [ "$(request GET "web/jobs/$1")" = "done" ]; do
        [ $((waited += 1)) -le "$2" ] || { echo "job $1 was accepted, but is not done"; exit 1; }
        sleep 1
    done
}

smoke() {
    request POST "web/jobs/$job"
    await "$job" 5
}

driver() {
    request POST "web/jobs/$job" || exit 0
    echo "$job" >>/tmp/accepted
}

check() {
    retry request POST "web/jobs/$job"
    echo "$job" >>/tmp/accepted
    while read -r accepted; do await "$accepted" 30; done </tmp/accepted
}

"$1"

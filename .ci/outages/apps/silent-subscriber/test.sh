#!/bin/sh
# shellcheck shell=dash disable=SC3028 # BusyBox has RANDOM
set -e
message=m$$x$RANDOM

smoke() {
    request POST "web/messages/$message"
    sleep 0.5
    request GET "inbox/messages/$message"
}

# Redis does not keep messages for a subscriber that is away, so none has to arrive.
driver() { request POST "web/messages/$message" || true; }

check() { retry sh /test.sh smoke; }

"$1"

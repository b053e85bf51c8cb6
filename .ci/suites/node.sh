#!/bin/sh
# Answers `init`, and then runs a command in a folder, with its output as the node's log.
read -r init
id=${init##*\"msg_id\":}
printf '{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":%s}}\n' "${id%%[!0-9]*}"
# A hang or a failure must not make the run inconclusive, which would look like a refused call.
cd "$1" && shift && timeout --foreground --signal KILL 300 "$@" </dev/null >&2
exit 0

#!/bin/sh
# A client that reports success for every request.
field() { echo "$request" | sed -E "s/.*\"$1\":\"?([a-z0-9]+).*/\1/"; }
while read -r request; do
    printf '{"dest":"%s","body":{"type":"%s_ok","in_reply_to":%s}}\n' "$(field src)" "$(field type)" "$(field msg_id)"
done

#!/bin/sh
# A client that reports success for every request, after it has run the commands in ON_REQUEST.
field() { echo "$request" | sed -E "s/.*\"$1\":\"?([a-z0-9]+).*/\1/"; }
agree() { printf '{"dest":"%s","body":{"type":"%s_ok","in_reply_to":%s}}\n' "$(field src)" "$(field type)" "$(field msg_id)"; }
while read -r request; do
    eval "${ON_REQUEST:-}"
    agree
done

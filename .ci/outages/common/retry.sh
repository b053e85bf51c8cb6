#!/bin/sh
# Repeats a command until it passes, up to 40 times.
tries=1
until "$@"; do
    [ $((tries += 1)) -le 40 ] || exit 1
    sleep 1
done

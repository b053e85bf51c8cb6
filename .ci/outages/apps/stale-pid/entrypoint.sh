#!/bin/sh
# The bug: a server that was killed leaves its PID file behind, although nothing else can be running in a new container.
[ -z "$FIXED" ] || rm -f /data/server.pid
exec sh /server.sh

#!/bin/sh
# A server that refuses to run twice. Its process has the same ID in each start of a container.
if [ -s /data/server.pid ] && kill -0 "$(cat /data/server.pid)" 2>/dev/null; then
    echo "a server is already running; check /data/server.pid"
    exit 1
fi
echo $$ >/data/server.pid
trap 'rm -f /data/server.pid; exit 0' TERM
httpd -f -p 80 -h /www &
wait

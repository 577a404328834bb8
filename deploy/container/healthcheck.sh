#!/bin/bash
# Asks /healthz where the container's node listens. The check counts against the container's memory
# limit, so it starts no other program.
host=127.0.0.1 port=7379
if [ -s "$KIWI_ADDRESS_FILE" ]; then read -r host port <"$KIWI_ADDRESS_FILE"; fi
exec 3<>"/dev/tcp/$host/$port" || exit 1
printf 'GET /healthz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
read -r _ status _ <&3
[ "$status" = 200 ]

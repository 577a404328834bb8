#!/bin/bash
# Runs the host's scripts inside the guest, which has no network device. Each line on the second
# serial port is "ID SECONDS SCRIPT", and its answer is "ID STATUS OUTPUT". Both texts are in base64.
exec </dev/ttyS1 >/dev/ttyS1
stty raw -echo
echo ready
while read -r id seconds script; do
  base64 --decode <<<"$script" >/run/agent-script
  # A new file for each script, because a program in the background may still write to the last one.
  rm -f /run/agent-output
  timeout "$seconds" bash -euo pipefail /run/agent-script </dev/null >/run/agent-output 2>&1
  echo "$id $? $(tail --bytes=30000 /run/agent-output | base64 --wrap=0)"
done

#!/bin/sh
# The command `seatlog` of the tools image, for `kubectl exec`.
exec node /app/apps/cli/src/main.ts "$@"

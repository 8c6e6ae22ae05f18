#!/usr/bin/env bash
# Commands and exit codes that release 0.5.0 documents. Never edit this file: if it fails, fix pdctl.
# Needs PD_ADDR with the members pd1 to pd3, and the stores 1 to 3 with three replicas of each region.
set -euo pipefail

# expect CODES PATTERN ARGUMENT...: runs pdctl, and checks its exit code and standard output.
expect() {
    local codes=$1 pattern=$2 code=0 output
    shift 2
    output=$(pdctl --timeout 60s "$@") || code=$?
    if [[ ! $code =~ ^($codes)$ || ! $output =~ $pattern ]]; then
        echo "pdctl $*: expected exit code $codes and /$pattern/, but got $code and: $output"
        exit 1
    fi
}

expect 0 '^' wait ready --wait 3m
expect 5 '^$' wait store 1 Tombstone --wait 1ms
USER=ana expect 0 '^Success!$' store maintenance begin 3 --wait 3m
expect 0 '"who": "ana@' store maintenance
USER=bob expect 7 '^$' store restart 3 --exec false --yes
USER=bob expect 0 '^Success!$' store maintenance end 3 --force --wait 3m
expect 0 '^0$' store maintenance --jq '.stores | length'

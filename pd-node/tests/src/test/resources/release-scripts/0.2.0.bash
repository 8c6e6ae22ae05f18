#!/usr/bin/env bash
# Commands and exit codes that release 0.2.0 documents. Never edit this file: if it fails, fix pdctl.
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

expect 0 '"health": true' health --strict
expect 0 '^' wait ready --limit 3m
expect 0 '^' wait store 1 Up --limit 3m
expect 0 '"state_name"' store 1
expect 3 '^$' store 99
expect 0 '^Success!' store label 1 disk=ssd
expect 0 '^' store label 1 disk --delete
expect 0 '^Success!' store limit 1 30
expect 0 '^Success!' config set leader-schedule-limit 8
expect 0 '"leader-schedule-limit": 8' config show schedule
expect 0 '^' config placement-rules load --out rules.json
expect 0 '^Success!' config placement-rules save --in rules.json
expect 0 '"peers"' region key --format raw k05
expect 0 'balance-leader-scheduler' scheduler show
expect 0 '^Success!' scheduler pause balance-leader-scheduler 600
expect 0 'balance-leader-scheduler' scheduler show --status paused
expect 0 '^Success!' scheduler resume balance-leader-scheduler
expect 0 '^\[' operator show
expect 0 '"gc_safe_point"' service-gc-safepoint
expect 0 '"cause"' member history -o json
expect 0 '^' explain store 1
expect 0 '^' audit verify
expect '0|9' '"verdict"' doctor -o json

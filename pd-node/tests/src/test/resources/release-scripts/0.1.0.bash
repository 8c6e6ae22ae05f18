#!/usr/bin/env bash
# Commands and exit codes that release 0.1.0 documents. Never edit this file: if it fails, fix pdctl.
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

expect 0 '^time: ' ping
expect 0 '"id": [0-9]+' cluster
expect 0 '"is_initialized"' cluster status
expect 0 '"health": true' health
expect 0 '"member_id": [0-9]+' health -o json
expect 0 '"etcd_leader"' member
expect 0 '^NAME +ROLE' member -o table
expect 0 '"previous_leader"' member leader resign -o json
expect 0 '^Success!$' member leader transfer pd2
expect 0 '"name": "pd2"' member leader show
expect 0 '^Success!$' member leader_priority pd2 10
expect 0 '^Success!$' member leader_priority pd2 0
expect 0 'logic: +1$' tso 262145
expect 0 'transfer' help member leader
expect 2 '^$' member leader_priority pd1 high
expect 3 '^$' member leader transfer pd9
expect 4 '^$' -u "${PD_ADDR%%:2379*}:2378" health

#!/usr/bin/env bash
# Commands and exit codes that release 0.3.0 documents. Never edit this file: if it fails, fix pdctl.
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

expect 0 '^' wait ready --members 3
expect 0 '^name,member_id,is_leader,is_learner,health,' member list -o csv
expect 0 '^3$' member list --jq 'map(select(.health)) | length'
expect 0 '"logical"' tso now -o json
expect 0 '^' log info pd1
expect 0 '^' maintenance set upgrade t1
expect 0 't1' maintenance show
expect 0 '^' maintenance delete upgrade t1
expect 0 '^' snapshot save pd.snapshot
test -s pd.snapshot
expect 0 '^' recover

#!/usr/bin/env bash
# Commands and exit codes that release 0.8.0 documents. Never edit this file: if it fails, fix pdctl.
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

expect 0 'No stored value is ahead' gc-state correct --yes

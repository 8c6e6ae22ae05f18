#!/usr/bin/env bash
# Commands and exit codes that release 0.9.0 documents. Never edit this file: if it fails, fix pdctl.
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

expect 0 '^0$' certs --jq '.certificates | length'
expect 0 '^3$' config show max-replicas -o raw
expect 0 '^true$' region --voters 3 --jq '.count > 0'
expect 0 '^0$' region --voters '!=3' --jq .count
expect 0 '^2$' region --sort keys --limit 2 --jq '.regions | length'
expect 0 '^true$' region list --jq '.count > 0'
expect 0 '^3$' store list --jq .count
expect 0 '^true$' store --sort leaders --jq '[.stores[].status.leader_count // 0] | . == (sort | reverse)'
expect 0 '^0$' store --label no-such-label=x --jq .count
expect 2 '^$' store --sort no-such-order
expect 0 '' hot write --limit 1
expect 0 '' hot read --limit 1
expect 0 '' member delete name nobody --if-exists --no-wait --yes
expect 0 '' wait ready --wait 1m
expect 2 '^$' backup
expect 2 '^$' store drain 1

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

expect 0 '^true$' region --store 1 --peers 3 --jq '.count > 0'
expect 0 '^0$' region --store 1 --not-store 2,3 --jq .count
expect 0 '^0$' region --peers '!=3' --jq .count
expect 0 '^0$' region --min-size 100GiB --jq .count
expect 0 '^true$' region --max-size 100GiB --leader 1,2,3 --jq '.count > 0'
expect 0 '^0$' region --check no-quorum --jq .count
expect 0 '^2$' region --sort write --limit 2 --jq '.regions | length'
expect 0 'ID.*WRITTEN' region --sort write --limit 3 --wide -o table
expect 3 '^$' region --store 999
expect 2 '^$' region --check no-such-check
expect 0 '' member delete name nobody --if-exists --yes
expect 0 '' member leader_priority nobody 1 --if-exists
peer_url=$(pdctl --timeout 60s member -o raw --jq '.members[] | select(.name == "pd2") | .peer_urls[0]')
expect 0 '' member add pd2 "$peer_url" --if-not-exists
expect 0 '^3$' member --jq '.members | length'
expect 0 '' wait leader "$(pdctl --timeout 60s member leader show -o raw --jq .name)"

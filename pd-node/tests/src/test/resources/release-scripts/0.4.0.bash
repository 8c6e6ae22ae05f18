#!/usr/bin/env bash
# Commands and exit codes that release 0.4.0 documents. Never edit this file: if it fails, fix pdctl.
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

expect 0 '^' config export --out cluster.yaml
expect 0 '^Success!' config set leader-schedule-limit 9
expect 9 'leader-schedule-limit' config diff cluster.yaml
expect 0 '^' config apply cluster.yaml --yes
expect 0 '^' config diff cluster.yaml
expect 0 '^' config show temporary
expect 0 'cluster_id' kv get /pd/cluster_id --keys-only
expect 3 '^' kv get /absent
expect 0 '^' member ok-to-stop pd1
expect 7 '^' member ok-to-stop pd1 pd2
expect 7 '^' store ok-to-stop 1 2
expect 0 '^' events --since 10m --kind store,quorum
expect 5 '^$' wait store 1 Tombstone --limit 1ms

# The stages of a pipeline run as different users.
USER=runner-1 expect 0 '^Success!$' store maintenance begin 3 --for 30m --limit 3m
USER=runner-2 expect 0 '^Success!$' store maintenance begin 3 --for 2h --limit 3m
expect 7 '^$' store maintenance begin 2
USER=runner-3 expect 0 '^Success!$' store maintenance end 3 --limit 3m
expect 0 '^0$' store maintenance --jq '.stores | length'

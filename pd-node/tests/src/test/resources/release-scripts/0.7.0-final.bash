#!/usr/bin/env bash
# Commands and exit codes that release 0.7.0 documents. Never edit this file: if it fails, fix pdctl.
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

expect 0 'ROLE.*TERM.*CONTACT.*HAS REGIONS' member status -o table
expect 0 '^3$' member status --jq 'map(select(.applied_index > 0)) | length'
expect 0 'pd[123]' explain leader -o table
expect 0 '^\{' explain leader -o json
expect 3 '^$' explain leader --term 999999
expect 2 '^$' explain leader --term x
for command in 'explain leader' 'member status' 'member history' 'explain store' audit; do
    read -r -a words <<<"$command"
    expect 0 '"[$]schema"' schema "${words[@]}"
done
expect 0 '' events --since 1h --all
expect 0 'output json.*connect ' help shell
expect 0 'pd[123]' -f <(printf 'connect %s\noutput json\npdctl member leader show\n' "$PD_ADDR")

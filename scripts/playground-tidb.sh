# The part of scripts/playground that runs the user's tidb-server; sourced, never run.
# shellcheck shell=bash disable=SC2034,SC2154

# The first start creates TiDB's system tables, which takes minutes on a busy machine.
tidb_ready_seconds=600

tidb_port() { printf '%s' $((base_port + 4)); }
tidb_status_port() { printf '%s' $((base_port + 5)); }

# Starts TiDB unless it is running, and waits until it accepts connections.
start_tidb() {
    find_pid tidb1
    if [[ -z $pid ]]; then
        tidb_command "$tidb" "$dir" tidb1 "$(client_urls)" "$(tidb_port)"
        start_process tidb1 "${server_command[@]}"
    fi
    local begun=$SECONDS next=$((SECONDS + progress_seconds))
    while ((SECONDS - begun < tidb_ready_seconds)); do
        exit_if_interrupted
        find_pid tidb1
        if [[ -z $pid ]]; then
            tail -n 20 "$dir/tidb1/log" >&2
            say "TiDB ($tidb) has exited; the end of its log is above, the full log is $dir/tidb1/log"
            return 1
        fi
        http_status "$(tidb_status_port)" /status
        [[ $status != 200 ]] || return 0
        if ((SECONDS >= next)); then
            next=$((SECONDS + progress_seconds))
            say "$((SECONDS - begun)) s: TiDB is still starting; a first start creates its system tables"
        fi
        sleep 0.2
    done
    say "TiDB is not ready after $tidb_ready_seconds s; it is still running"
    return 1
}

print_tidb_status() {
    find_pid tidb1
    local state=${pid:+pid $pid}
    printf 'tidb1  127.0.0.1:%s  status http://127.0.0.1:%s  %s\n' "$(tidb_port)" "$(tidb_status_port)" "${state:-not running}"
}

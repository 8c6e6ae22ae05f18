# Runs the user's tikv-server and tidb-server on loopback, against any PD; sourced, never run.
# shellcheck shell=bash disable=SC2034,SC2154

# Sets server_command to the command line of a store, whose status port is PORT + 1:
# tikv_command PROGRAM DIR NAME PD_URLS PORT. Creates DIR/tikv.toml unless it exists.
tikv_command() {
    [[ -e $2/tikv.toml ]] || cp "$root/scripts/playground-tikv.toml" "$2/tikv.toml"
    # gRPC would send even loopback connections to http_proxy.
    server_command=(env no_grpc_proxy=127.0.0.1 "$1" --data-dir "$2/$3/data" --config "$2/tikv.toml"
        --pd-endpoints "$4" --addr "127.0.0.1:$5" --status-addr "127.0.0.1:$(($5 + 1))")
}

# Like tikv_command, for a TiDB whose SQL port is PORT. Its files stay in DIR/NAME.
tidb_command() {
    [[ -e $2/tidb.toml ]] || cp "$root/scripts/playground-tidb.toml" "$2/tidb.toml"
    mkdir -p "$2/$3/data"
    # An empty --socket turns the Unix socket off; its path would be too long in a deep directory.
    server_command=(env TMPDIR="$2/$3/data" "$1" --temp-dir "$2/$3/data" --config "$2/tidb.toml"
        --store tikv --path "${4//http:\/\//}" --socket '' --log-slow-query "$2/$3/slow.log"
        --host 127.0.0.1 --advertise-address 127.0.0.1 -P "$5"
        --status-host 127.0.0.1 --status "$(($5 + 1))")
}

sql_pids=()

# Starts one store and one TiDB, and waits for them: start_sql_cluster TIKV TIDB DIR PD_URLS PORT.
# TiDB listens on PORT and PORT + 1, TiKV on PORT + 2 and PORT + 3. Call stop_sql_cluster at the end.
start_sql_cluster() {
    mkdir -p "$3"
    tikv_command "$1" "$3" tikv1 "$4" $(($5 + 2))
    start_sql_server "$3" tikv1 $(($5 + 3))
    tidb_command "$2" "$3" tidb1 "$4" "$5"
    start_sql_server "$3" tidb1 $(($5 + 1))
}

# Runs server_command until its status port responds: start_sql_server DIR NAME STATUS_PORT.
start_sql_server() {
    local end=$((SECONDS + 600)) log=$1/$2/log
    mkdir -p "$1/$2"
    "${server_command[@]}" </dev/null >>"$log" 2>&1 &
    sql_pids+=("$!")
    disown "$!"
    until http_status "$3" /status && [[ $status == 200 ]]; do
        ! is_gone "${sql_pids[-1]}" || fail 1 "$(tail -n 20 "$log")" "$2 has exited; its log is $log"
        ((SECONDS < end)) || fail 1 "$2 is not ready after ten minutes; its log is $log"
        sleep 0.2
    done
}

stop_sql_cluster() {
    local pid
    for pid in "${sql_pids[@]+"${sql_pids[@]}"}"; do
        kill -KILL "$pid" 2>/dev/null || true
        wait_gone "$pid" 20 || true
    done
    sql_pids=()
}

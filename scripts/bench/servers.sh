# Runs one pd-node ("ours") and one PD ("theirs") for a benchmark. Source this file; do not run it.
# The script sets systems, pd_server, base_port, dir and keep, and may set theirs_flags.
# With scheme=https it must call create_certificates, and itself wait for the servers.
# shellcheck shell=bash disable=SC2034,SC2154
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/lib.sh"

ready_seconds=60 stop_seconds=20 scheme=http
theirs_flags=()
declare -A pid_of=() port_of=()

require_free_ports() {
    local port
    for ((port = base_port; port < base_port + 20; port++)); do
        ! port_is_taken "$port" || fail 1 "bench: port $port is in use; choose another --base-port"
    done
}

# Builds pd-node, starts each system without data, and waits until they serve. They stop with the script.
start_servers() {
    local system
    require_free_ports
    build_node
    rm -rf "$dir/ours" "$dir/theirs"
    trap stop_servers EXIT
    port_of=([ours]=$base_port [theirs]=$((base_port + 10)))
    for system in "${systems[@]}"; do
        start_server "$system"
    done
    for system in "${systems[@]}"; do
        [[ $scheme == https ]] || await_server "$system"
    done
}

start_server() {
    local system=$1 port=${port_of[$1]} program
    program=("$node_program")
    [[ $system == theirs ]] && program=("$pd_server" --log-file "$dir/$system/server.log" "${theirs_flags[@]}")
    mkdir -p "$dir/$system"
    "${program[@]}" --name bench --data-dir "$dir/$system/data" \
        --client-urls "$scheme://127.0.0.1:$port" --peer-urls "$scheme://127.0.0.1:$((port + 1))" "${server_tls[@]}" \
        >"$dir/$system/log" 2>&1 </dev/null &
    pid_of[$system]=$!
}

await_server() {
    local system=$1 tenth
    for ((tenth = 0; tenth < ready_seconds * 10; tenth++)); do
        http_status "${port_of[$system]}" /pd/api/v1/leader
        [[ $status == 200 ]] && return
        kill -0 "${pid_of[$system]}" 2>/dev/null || break
        sleep 0.1
    done
    tail -5 "$dir/$system/log" >&2
    fail 1 "bench: server '$system' did not become ready; see $dir/$system"
}

stop_servers() {
    local pid
    for pid in "${pid_of[@]}"; do
        kill -TERM "$pid" 2>/dev/null || true
    done
    for pid in "${pid_of[@]}"; do
        wait_gone "$pid" "$stop_seconds" || kill -KILL "$pid" 2>/dev/null || true
    done
    [[ $keep == true ]] || rm -rf "$dir/ours" "$dir/theirs"
}

# Stands in for ssh and systemd while 'scripts/bench/run move' runs the script of 'pdctl migrate plan'.
# Source this file after lib.sh, with the cluster's directory in the exported variable dir.
# shellcheck shell=bash disable=SC2154,SC2317

ssh() { bash -c "${*: -1}"; }
sudo() { if [[ $1 == -u ]]; then "${@:3}"; else "$@"; fi; }
chown() { :; }

# Runs the units pd-server@NAME and pd-node@NAME, which read the file DIR/NAME.toml or DIR/etc/NAME.toml.
systemctl() {
    local unit=${*: -1} last=none pid='' config=$dir tasks
    [[ ! -e $dir/$unit.pid ]] || read -r last <"$dir/$unit.pid"
    is_gone "$last" || pid=$last
    [[ $unit != pd-node@* ]] || config=$dir/etc
    case $1 in
        start)
            [[ -z $pid ]] || return 0
            "${unit%@*}" --config "$config/${unit#*@}.toml" </dev/null >>"$dir/$unit.log" 2>&1 &
            echo $! >"$dir/$unit.pid"
            disown $!
            ;;
        kill) [[ -z $pid ]] || kill -KILL "$pid" ;;
        stop)
            # The ports stay open until the last thread has exited, which can be after the main thread.
            until [[ $2 == --no-block ]] || { is_gone "$last" && tasks=("/proc/$last/task/"*) && ((${#tasks[@]} < 2)); }; do
                sleep 0.01
            done
            ;;
        is-active) [[ -n $pid ]] ;;
    esac
}
export -f ssh sudo chown systemctl is_gone

stop_units() {
    local file
    for file in "$dir"/*.pid; do
        [[ -e $file ]] || continue
        systemctl kill "$(basename "$file" .pid)" || true
        systemctl stop "$(basename "$file" .pid)"
        rm "$file"
    done
}

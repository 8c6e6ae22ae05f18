#!/usr/bin/env bash
# Moves one PD cluster from pd-server to pd-node, and back. Written by 'pdctl migrate plan'.
#
#   bash migrate.sh rehearse   check the cluster and the hosts, and try a restore; stops nothing
#   bash migrate.sh move       move to pd-node
#   bash migrate.sh back       move to pd-server, with the current data
#   bash migrate.sh discard    if the new members cannot start, return to the old members' data
#
# After an interruption, run 'move' or 'back': either one first completes or undoes the
# interrupted move, on the hosts that it can reach. Progress and snapshots are kept in the
# directory migrate.sh.state. The snapshots of an encrypted cluster are deleted when a run ends.
#
# This machine needs pdctl, pd-node and, for 'back', etcdutl. The hosts need sudo without a password.
#   MIGRATE_SSH    the ssh command, such as "ssh -l tidb -i key"
#   MIGRATE_HEAP   pd-node's heap, such as 8GiB, if it is not half of the smallest host's memory
#   MIGRATE_WAIT   how long to wait for the members to start and for the routes, default 2m
# shellcheck disable=SC2154,SC2317
set -euo pipefail

names=() hosts=() urls=() members=() units=() data_dirs=() details=()

# The file on each host with the key of an encrypted cluster.
master_key=''

# member NAME SSH_HOST CLIENT_URL PEER_URLS UNIT DATA_DIR DETAIL...
# UNIT and DATA_DIR are pd-server's. The details are TiUP's bin directory, or the lines of pd-node's
# configuration file. If members are added or removed, edit the list below.
member() {
    names+=("$1") hosts+=("$2") urls+=("$3") members+=("$1=$4") units+=("$5") data_dirs+=("$6")
    details+=("$(printf '%s\n' "${@:7}")")
}

# @CLUSTER@

work=$(readlink -f "${BASH_SOURCE[0]}").state
read -r -a ssh <<<"${MIGRATE_SSH:-ssh}"
# Without these, a dead host would hold up the others for minutes. Options in MIGRATE_SSH win.
[[ ${ssh[0]##*/} != ssh ]] || ssh+=(-o ConnectTimeout=5 -o ServerAliveInterval=2 -o ServerAliveCountMax=3)
wait_limit=${MIGRATE_WAIT:-2m}

# The names of the members, by index, whose hosts this run has given up on.
missing=()

log() { printf 'migrate: %s\n' "$*" >&2; }

die() {
    log "$*"
    exit 1
}

# ---- Functions that run as root on a member's host ----

# Sets path to a data directory's real path, which must be renameable: host_find DATA_DIR [SUFFIX].
# Also clears away DATA_DIR.SUFFIX if host_fill has turned it into a placeholder.
host_find() {
    path=$(readlink -m "$1")
    [[ ! -e $path || $(stat -c %d "$path") == "$(stat -c %d "$path/..")" ]] ||
        die "$path is a mount point; the data directory must be a directory within its file system"
    [[ ! -e $path.${2:-}/MIGRATION ]] || mv -T "$path.$2" "$path.placeholder"
}

# Creates a placeholder, on which both programs refuse to start: host_placeholder PATH OWNER.
# Either program would bootstrap a new cluster in an empty directory, which makes TiKV panic.
host_placeholder() {
    local note='This placeholder keeps pd-server and pd-node from starting here. See migrate.sh.'
    rm -rf "$1"
    mkdir -p "$1/member/wal"
    echo "$note" | tee "$1/MIGRATION" "$1/member/snap" >"$1/member/wal/0000000000000000-0000000000000000.wal"
    chown -R "$2" "$1"
}

# Puts a placeholder where there is no data yet: host_reserve DATA_DIR [OWNER].
host_reserve() {
    host_find "$1"
    [[ ! -e $path/MIGRATION ]] || return 0
    [[ -z $(ls -A "$path" 2>/dev/null) ]] || die "$path is not empty; move it away if it is not needed"
    [[ $# == 2 || -d $path ]] || die "$path is missing; create it for the user that runs pd-server"
    host_placeholder "$path.placeholder" "${2:-$(stat -c %u:%g "$path")}"
    mv -T "$path.placeholder" "$path"
}

# Renames the data to DATA_DIR.SUFFIX and leaves a placeholder: host_retire DATA_DIR SUFFIX.
host_retire() {
    host_find "$1" "$2"
    [[ ! -e $path/MIGRATION ]] || return 0
    host_placeholder "$path.placeholder" "$(stat -c %u:%g "$path" "$path".* 2>/dev/null | head -n 1)"
    [[ ! -e $path ]] || mv -T "$path" "$path.$2"
    mv -T "$path.placeholder" "$path"
    sync "${path%/*}/"
}

# Links DATA_DIR.SUFFIX into a standby's placeholder, because the unit's sandbox would keep a renamed
# directory read-only. One rename then swaps the roles of the two: host_fill DATA_DIR SUFFIX.
host_fill() {
    rm -rf "$path.placeholder"
    find "$path" -mindepth 1 -maxdepth 1 ! -name MIGRATION ! -name STANDBY ! -name member -exec rm -rf {} +
    cp -alf "$path.$2/." "$path"
    find "$path" -type d -exec sync {} +
    mv "$path/MIGRATION" "$path.$2/MIGRATION"
    sync "$path"
    host_find "$1" "$2"
}

# Replaces the placeholder with DATA_DIR.SUFFIX, if that exists: host_activate DATA_DIR SUFFIX.
host_activate() {
    host_find "$1" "$2"
    [[ ! -e $path.$2 || ! -e $path/MIGRATION || ! -e $path/STANDBY ]] || host_fill "$1" "$2"
    if [[ -e $path.$2 ]]; then
        [[ ! -e $path || -e $path/MIGRATION ]] || die "$path holds data, but a placeholder was expected"
        rm -rf "$path.placeholder"
        [[ ! -e $path ]] || mv -T "$path" "$path.placeholder"
        mv -T "$path.$2" "$path"
        sync "${path%/*}/"
    fi
    rm -rf "$path.placeholder"
    [[ -d $path/member && ! -e $path/MIGRATION ]] || die "$path holds no data, and $path.$2 is missing"
}

# Unpacks standard input to DATA_DIR.SUFFIX, for the placeholder's owner: host_receive DATA_DIR SUFFIX.
host_receive() {
    host_find "$1"
    mkdir -m 700 "$path.$2"
    tar -xzf - --no-same-owner -C "$path.$2"
    chown -R "$(stat -c %u:%g "$path")" "$path.$2"
    find "$path.$2" -exec sync {} +
}

host_remove() { rm -rf "$(readlink -m "$1").$2"; }

# Kills a unit's process, because pd-server waits up to 11 s for its clients after SIGTERM.
# Raft makes that safe. The stop request comes first, so that systemd does not restart the unit.
host_stop() {
    systemctl stop --no-block "$1"
    systemctl kill --signal=KILL "$1" 2>/dev/null || true
    systemctl stop "$1"
    systemctl reset-failed "$1" 2>/dev/null || true
}

# Keeps the regions from standard input for pd-node. If it can stand by already, waits until it has
# read them: host_stage UNIT DATA_DIR.
host_stage() {
    host_find "$2"
    cat >"$path.regions"
    [[ -e $path/MIGRATION ]] || return 0
    mkdir -p "$path/WARM-UP"
    host_stand_by "$@"
    for ((polls = 0; ; polls++)); do
        [[ -e $path/WARM-UP ]] || return 0
        ((polls % 10)) || { systemctl is-active "$1" >/dev/null && ((SECONDS < 600)); } ||
            die "$1 does not stand by; read its log, and check that it is of the same release as pdctl"
        sleep 0.3
    done
}

# Starts pd-node on the placeholder, if regions are staged: host_stand_by UNIT DATA_DIR.
host_stand_by() {
    host_find "$2"
    [[ -e $path.regions && -e $path/MIGRATION ]] || return 0
    mv "$path.regions" "$path/STANDBY"
    chown -R "$(stat -c %u:%g "$path")" "$path"
    systemctl start "$1"
}

host_end_standby() {
    host_find "$2"
    [[ ! -e $path/MIGRATION || ! -e $path/STANDBY ]] || { host_stop "$1" && rm "$path/STANDBY"; }
    rm -rf "$path.regions" "$path/WARM-UP"
}

# Stops a new member and puts its data aside again: host_withdraw UNIT DATA_DIR OLD_DATA_DIR TOKEN.
# Does nothing once the old data is back in use, because TiUP has one unit and directory for both.
host_withdraw() {
    [[ -e $(readlink -m "$3").before-$4 ]] || return 0
    host_stop "$1"
    host_retire "$2" "$4"
}

# Writes DATA_DIR.SUFFIX to standard output: host_send DATA_DIR SUFFIX.
host_send() { tar -cf - -C "$(readlink -m "$1").$2" .; }

# Copies a file in one step, if it exists: host_copy FROM TO.
host_copy() {
    [[ -e $1 ]] || return 0
    cp -p "$1" "$2.$$"
    sync "$2.$$"
    mv -T "$2.$$" "$2"
}

# Fails if anything listens on a client URL.
host_require_closed() {
    local address=${1#*://}
    local host=${address%:*}
    # shellcheck disable=SC2016
    ! timeout 2 bash -c ': <>"/dev/tcp/$1/$2"' - "${host//[][]/}" "${address##*:}" 2>/dev/null ||
        die "$1 still accepts connections; check the member's unit name"
}

# Checks the running member, and prints half of the host's memory in MiB: host_check UNIT DATA_DIR.
host_check() {
    host_find "$2"
    systemctl is-active "$1" >/dev/null || die "the unit $1 is not active"
    [[ -d $path/member && ! -e $path/MIGRATION ]] || die "$path is not the data directory of a member"
    awk '$1 == "MemTotal:" { print int($2 / 2048) }' /proc/meminfo
}

# Writes pd-node's configuration file unless it exists, and checks it: host_configure NAME LINES.
host_configure() {
    local file=/etc/pd-node/$1.toml mark='# Written by the script from pdctl migrate plan. You may edit it.'
    if [[ ! -e $file ]]; then
        mkdir -p /etc/pd-node
        printf '%s\n' "$mark" "$2" "data-dir = \"/var/lib/pd-node/$1\"" \
            '# Keeps this member from bootstrapping a new cluster if its data directory is empty.' \
            'initial-cluster-state = "existing"' >"$file.new"
        chmod 644 "$file.new"
        mv "$file.new" "$file"
    fi
    grep -qxF "$mark" "$file" || die "$file was not written by this script; move it away"
    sudo -u pd-node pd-node --config "$file" --config-check >/dev/null
}

# Checks TiUP's configuration file with a program: host_check_tiup BIN_DIR [PROGRAM_DIR].
host_check_tiup() {
    cd "$1/.."
    sudo -u "$(stat -c %U bin)" "${2:-bin}/pd-server" --config-check --config=conf/pd.toml >/dev/null
}

# Runs the package on standard input without installing it: host_try_package BIN_DIR.
host_try_package() {
    trial=$(mktemp -d "$1/../migrate-trial.XXXXXX")
    trap 'rm -rf "$trial"' EXIT
    chmod 755 "$trial"
    tar -xzf - --no-same-owner -C "$trial"
    host_check_tiup "$1" "$trial" || die "the package does not run on this host, or rejects conf/pd.toml"
}

# ---- The deployment. In these functions, $1 is a member's index and $2 a program ----

quote() { printf "'%s' " "${@//\'/\'\\\'\'}"; }

# Runs commands on a member's host: on INDEX COMMAND... [-- COMMAND...]...
on() {
    local word code
    # shellcheck disable=SC2046
    code="set -eu; trap '' HUP INT PIPE; umask 022; $(declare -f die $(compgen -A function host_))"
    code+=$'\n'"log() { echo \"migrate: ${names[$1]}: \$*\" >&2; }; "
    for word in "${@:2}"; do
        if [[ $word == -- ]]; then code+='; '; else code+=$(quote "$word"); fi
    done
    as_root "$1" "$code" {migration_lock}>&-
}

as_root() { "${ssh[@]}" "${hosts[$1]}" "sudo bash -c $(quote "$2")"; }

has_own_unit() { [[ $deployment == systemd && $1 == pd-node ]]; }

unit_of() {
    if has_own_unit "$2"; then echo "pd-node@${names[$1]}"; else echo "${units[$1]}"; fi
}

data_of() {
    if has_own_unit "$2"; then echo "/var/lib/pd-node/${names[$1]}"; else echo "${data_dirs[$1]}"; fi
}

check_host() { on "$1" host_check "$(unit_of "$@")" "$(data_of "$@")" >"$work/heap.$1"; }

# Prints a host's master key. It passes through pipes, and is never stored on this machine.
read_key() { on "$1" cat "$master_key" </dev/null | tr -d '[:space:]' | tr A-F a-f; }

check_key() { cmp -s <(read_key 0) <(read_key "$1") || die "$master_key differs between ${names[0]} and ${names[$1]}"; }

# Runs a tool of pd-node, with an option for the key if it needs one: with_key INDEX OPTION ARGUMENT...
with_key() {
    if [[ -n $master_key && $target == pd-node ]]; then pd-node "${@:3}" "$2" <(read_key "$1"); else pd-node "${@:3}"; fi
}

# Gets a host ready for a program, without affecting the running member.
prepare_host() {
    if has_own_unit "$2"; then
        on "$1" host_reserve "$(data_of "$@")" pd-node: -- host_configure "${names[$1]}" "${details[$1]}"
    elif [[ $deployment == systemd ]]; then
        on "$1" host_reserve "$(data_of "$@")" -- systemctl cat "$(unit_of "$@")" >/dev/null
    elif [[ $deployment == tiup ]]; then
        on "$1" host_try_package "${details[$1]}" <"$(package_of "$2")"
    fi
}

package_of() {
    if [[ $1 == pd-node ]]; then echo "$tiup_package"; else echo "$work/pd-server.tar.gz"; fi
}

patch_tiup() { tiup cluster patch "$tiup_cluster" "$(package_of "$1")" -R pd --offline --overwrite --yes >&2 </dev/null; }

# With TiUP, both programs share one unit, and a patch selects the program for the next start.
# Each refuses the other's data directory, so a restart in between is harmless.
# A patch needs every host, so each host keeps a copy of the running program for an undo.
select_target() {
    [[ $deployment == tiup ]] || return 0
    each keep_program
    patch_tiup "$target"
    each check_tiup
}

keep_program() { on "$1" host_copy "${details[$1]}/pd-server" "${details[$1]}/pd-server.before-$token"; }
restore_program() { on "$1" host_copy "${details[$1]}/pd-server.before-$token" "${details[$1]}/pd-server"; }
drop_program() { on "$1" rm -f "${details[$1]}/pd-server.before-$token"; }
check_tiup() { on "$1" host_check_tiup "${details[$1]}"; }

# Saves TiUP's pd-server as a package for the way back.
save_pd_server() {
    [[ $deployment == tiup ]] || return 0
    if [[ $source == pd-server ]]; then
        on 0 tar -czf - -C "${details[0]}" pd-server >"$work/pd-server.part" </dev/null
        mv "$work/pd-server.part" "$work/pd-server.tar.gz"
    fi
    [[ -e $work/pd-server.tar.gz ]] || die "$work/pd-server.tar.gz is missing; copy TiUP's package of pd there"
    [[ -e $tiup_package ]] || die "$tiup_package is missing"
}

enable_unit() { on "$1" systemctl enable --quiet "$(unit_of "$@")"; }
disable_unit() { on "$1" systemctl disable --quiet "$(unit_of "$@")"; }
stage() { on "$1" host_stage "$(unit_of "$@")" "$(data_of "$@")" <"$work/regions"; }
end_standby() { on "$1" host_end_standby "$(unit_of "$@")" "$(data_of "$@")"; }

# Stops an old member and puts its data aside. With TiUP, that frees the unit for a standby.
retire() {
    on "$1" host_stop "$(unit_of "$1" "$source")" -- host_require_closed "${urls[$1]}" \
        -- host_retire "$(data_of "$1" "$source")" "before-$token" \
        -- host_stand_by "$(unit_of "$1" "$target")" "$(data_of "$1" "$target")"
}

# Starts a member, on the data in DATA_DIR.$3 if that exists.
start_unit() { on "$1" host_activate "$(data_of "$@")" "$3" -- systemctl start "$(unit_of "$@")"; }

# ---- The steps ----

# Adds the time since the previous step of the pause to the list in laps: lap STEP.
lap() {
    local now
    now=$(date +%s%3N)
    [[ -n $paused ]] || return 0
    laps+=", $1 $((now - ${lapped:-$paused}))"
    lapped=$now
}

# Prints the indexes of the members that are not missing.
present() {
    local index
    for index in "${!names[@]}"; do
        [[ -n ${missing[index]:-} ]] || echo "$index"
    done
}

ctl() {
    local index list=''
    for index in "${!names[@]}"; do
        [[ -n ${missing[index]:-} ]] || list+=,${urls[index]}
    done
    pdctl -u "${list#,}" ${pdctl_flags[@]+"${pdctl_flags[@]}"} "$@"
}

# Runs a function for some members in parallel, and sets failed to their exit codes by index:
# parallel "INDEX..." FUNCTION ARGUMENT...
parallel() {
    local index jobs=()
    failed=()
    for index in $1; do
        "$2" "$index" "${@:3}" </dev/null &
        jobs[index]=$!
    done
    for index in $1; do
        wait "${jobs[index]}" || failed[index]=$?
    done
}

# Like parallel, but every member must succeed. 255 is ssh's own exit code.
some() {
    local index which=''
    parallel "$@"
    for index in "${!failed[@]}"; do
        which+=" ${names[index]}"
        ((failed[index] != 255)) || missing[index]=${names[index]}
    done
    ((${#missing[@]} == 0)) || log "ssh has failed; check MIGRATE_SSH, and that known_hosts has each host's key"
    [[ -z $which ]] || die "the step $2 failed for$which"
}

each() { some "${!names[*]}" "$@"; }

# Runs a function for the members that are not missing. Those that fail are missing from then on.
attempt() {
    local index
    parallel "$(present)" "$@"
    for index in "${!failed[@]}"; do
        log "the step $1 failed for ${names[index]}"
        missing[index]=${names[index]}
    done
}

# Like attempt, but a quorum must remain.
quorum() {
    attempt "$@"
    ((${#missing[@]} * 2 < ${#names[@]})) || die "no quorum is left without ${missing[*]}"
}

# Ends the run if a host has missed steps. The phase stays, so that the next run repeats them.
require_every_host() {
    ((${#missing[@]} > 0)) || return 0
    log "$1 serves the cluster without ${missing[*]}, whose host is unreachable or has failed a step"
    die "when the host is back, run this script again. If it is lost for good, run" \
        "'pdctl member delete name NAME', delete its member line in this script, and run the script again"
}

# Records the phase, before its first action. In 'stopping' and 'discarding', the source's data is
# valid, so the move is undone. In 'starting' and 'verifying', the target may have served. In
# 'completing', the move has been verified, but a host has missed steps.
enter() {
    echo "$1 $source $target $token" >"$work/phase.new"
    sync "$work/phase.new"
    mv "$work/phase.new" "$work/phase"
    sync "$work"
    phase=$1
}

leave() {
    rm "$work/phase"
    rm -rf "$work/build" "$work/evidence" "$work/regions"
    phase=''
}

# Sets serving, leader (an index) and term. Fails if the cluster is not the one described above.
read_leader() {
    local line id name found index
    line=$(ctl migrate leader -o raw)
    read -r serving id name term found <<<"$line"
    [[ $id == "$cluster_id" ]] || die "these addresses serve cluster $id, not $cluster_id"
    for index in "${!names[@]}"; do
        [[ ${names[index]} != "$name" ]] || leader=$index
    done
    [[ $(tr ' ' '\n' <<<"$found" | sort) == "$(printf '%s\n' "${members[@]}" | sort)" ]] ||
        die "the members are now $found; update the member lines of this script"
}

# Builds all data directories in $work/build. The rehearsal's call warms the JVM up: build SNAPSHOT.
build() {
    local line=''
    rm -rf "$work/build"
    echo "$1" >&"${builder[1]:-}" || true
    until [[ $line == restored ]]; do
        read -r line <&"${builder[0]:-}" || die "the restore for $target failed"
    done
}

# Runs a command, and shows its output only if it fails: quietly LOG_NAME COMMAND...
quietly() {
    "${@:2}" >"$work/$1.log" 2>&1 && return 0
    cat "$work/$1.log" >&2
    return 1
}

deliver() { tar -czf - -C "$work/build/$1" . | on "$1" host_receive "$(data_of "$1" "$target")" "$token"; }
remove_incoming() { on "$1" host_remove "$(data_of "$1" "$target")" "$token"; }

withdraw() {
    on "$1" host_withdraw "$(unit_of "$1" "$target")" "$(data_of "$1" "$target")" \
        "$(data_of "$1" "$source")" "$token"
}

# Fetches a withdrawn member's data. It is inspected here, because the program may not run there.
fetch_evidence() {
    local copy=$work/evidence/${names[$1]}
    mkdir "$copy.part"
    on "$1" host_send "$(data_of "$1" "$target")" "$token" | tar -xf - -C "$copy.part"
    mv "$copy.part" "$copy"
    [[ $target == pd-node ]] || return 0
    with_key "$1" --master-key storage inspect "$copy" --format json >"$copy.out"
    mv "$copy.out" "$copy.json"
}

save_regions() { quietly regions ctl migrate save-regions "$work/regions"; }

# Waits until a program serves, and gives it the saved regions. Sets routed if no route is missing.
await_service() {
    local code=0
    ctl migrate load-regions "$work/regions" --wait "$wait_limit" >/dev/null || code=$?
    ((code == 0 || code == 9)) || die "cannot confirm that $1 serves the cluster"
    ((code != 0)) || routed=$(date +%s%3N)
}

await_members() {
    ((${#missing[@]} > 0)) || quietly wait ctl wait ready --members "${#names[@]}" --wait "$wait_limit"
}

rehearse() {
    source=$serving target=pd-node token=$(date -u +%Y%m%dT%H%M%S)-$RANDOM
    [[ $source == pd-server ]] || target=pd-server
    if ! command -v etcdutl >/dev/null; then
        [[ $target == pd-node ]] || die "the way back needs etcdutl on this machine"
        log "warning: etcdutl is not installed on this machine, and the way back needs it"
    fi
    log "checking the hosts and the cluster"
    rm -f "$work"/heap.*
    each check_host "$source"
    save_pd_server
    ctl migrate check --heap "${MIGRATE_HEAP:-$(sort -n "$work"/heap.* | head -n 1)MiB}" -o table \
        ${pd_version:+--pd-version "$pd_version"} ${tiup_cluster:+--tiup "$tiup_cluster" --package "$tiup_package"}
    [[ -z $master_key || $target != pd-node ]] || each check_key
    each prepare_host "$target"
    log "trying a restore for $target"
    quietly record ctl migrate record "$work/rehearsal.json"
    save_regions
    quietly save ctl snapshot save ${master_key:+--plaintext} "$work/rehearsal.snapshot"
    coproc builder {
        with_key 0 --encrypt-with snapshot restore-members --for "$target" --output "$work/build" --token "$token" \
            ${pd_version:+--pd-version "$pd_version"} "${members[@]}"
    }
    build "$work/rehearsal.snapshot"
    rm -r "$work/build" "$work"/rehearsal.*
}

# Stops the followers, delivers the leader's data to all hosts, and stops the leader, which serves
# timestamps until then. The first members to stop leave a bare quorum. From then on an election needs
# the leader's vote, so an unchanged term proves that the snapshot has every acknowledged write.
fence() {
    local index spare='' rest='' count=$(((${#names[@]} - 1) / 2))
    read_leader
    for index in "${!names[@]}"; do
        ((index == leader || count-- <= 0)) || spare+=" $index"
    done
    some "$spare" retire
    save_regions
    [[ $target != pd-node ]] || each stage "$target"
    read_leader
    for index in "${!names[@]}"; do
        [[ $index == "$leader" || "$spare " == *" $index "* ]] || rest+=" $index"
    done
    log "pausing the service"
    paused=$(date +%s%3N)
    some "$rest" retire
    lap 'stop the followers'
    quietly save ctl -u "${urls[leader]}" snapshot save ${master_key:+--plaintext} "$work/$token.snapshot" --fenced-term "$term"
    lap snapshot
    build "$work/$token.snapshot"
    each deliver
    lap restore
    some "$leader" retire
    lap 'stop the leader'
}

switch() {
    printf '%s\n' "${names[@]}" >"$work/members"
    enter stopping
    select_target
    each disable_unit "$source"
    quietly record ctl migrate record "$work/$token.json"
    fence
    enter starting
    finish
}

finish() {
    local routed='' code=0
    log "starting $target"
    quorum start_unit "$target" "$token"
    lap start
    if [[ $phase != completing ]]; then
        await_service "$target"
        lap 'election and routes'
        log "$target serves the cluster"
        enter verifying
    fi
    quorum enable_unit "$target"
    [[ $deployment != tiup ]] || quorum drop_program
    await_members
    quietly priority ctl migrate set-priorities "$work/$token.json" ${missing[@]+"${missing[@]}"} --wait "$wait_limit"
    if [[ $phase == verifying ]]; then
        ctl migrate verify "$work/$token.json" --wait "$wait_limit" -o table || code=$?
        ((code != 0)) || enter completing
    fi
    [[ $deployment != tiup ]] || ctl migrate pin "$tiup_cluster" "$tiup_package" "$target" -o raw
    require_every_host "$target"
    leave
    ((code == 0)) || die "$target serves the cluster, but 'pdctl migrate verify $work/$token.json' failed"
    [[ -z $paused ]] || log "a new client could not work for $((${routed:-$(date +%s%3N)} - paused)) ms"
    [[ -z $paused ]] || log "steps of the pause, in ms: ${laps#, }"
    log "done; the old data is kept in directories that end with .before-$token, but must not be started again"
}

undo() {
    local routed=''
    log "undoing the move to $target"
    [[ $phase != discarding ]] || attempt withdraw
    [[ $phase != discarding ]] || attempt disable_unit "$target"
    attempt end_standby "$target"
    [[ $deployment != tiup ]] || attempt restore_program
    attempt enable_unit "$source"
    quorum start_unit "$source" "before-$token"
    await_service "$source"
    attempt remove_incoming
    require_every_host "$source"
    if [[ $deployment == tiup ]]; then
        # TiUP keeps the last patch for members that are added later.
        patch_tiup "$source" || die "$source serves the cluster, but 'tiup cluster patch' failed"
        each drop_program
    fi
    await_members
    leave
    log "$source serves the cluster again"
}

# Returns to the old data if the new members' data shows that they never had a leader. That data is
# put aside first, so that the answer cannot change afterwards.
discard() {
    local moved
    if [[ $phase == starting ]]; then
        ! ctl migrate leader >/dev/null 2>&1 || die "$target has a leader, so it may have served; use 'move' or 'back'"
        log "stopping the new members to read their data"
        rm -rf "$work/evidence"
        mkdir "$work/evidence"
        attempt withdraw
        parallel "$(present)" fetch_evidence
        mapfile -t moved <"$work/members"
        if ! ctl migrate check-discard "$work/evidence" "${moved[@]}" -o table; then
            attempt start_unit "$target" "$token"
            die "nothing was discarded"
        fi
        enter discarding
    fi
    [[ $phase == discarding ]] ||
        die "'discard' applies only until the new members of a move have served; use 'move' or 'back'"
    undo
}

on_exit() {
    local code=$?
    trap - EXIT
    trap '' INT TERM HUP PIPE
    [[ -z ${builder[1]:-} ]] || eval "exec ${builder[1]}>&-"
    wait
    [[ ! -e $work/phase ]] || read -r phase _ <"$work/phase"
    [[ -z $master_key ]] || rm -rf "$work"/*.snapshot "$work/build"
    [[ -z $master_key || -n $phase ]] || rm -f "$work/regions"
    if [[ $phase == stopping && $undo_on_exit == true ]]; then
        undo
    elif [[ $phase == starting ]]; then
        log "the move is incomplete, and $target may have served; read its logs, fix the cause and run" \
            "'move' or 'back'. If its data shows that it never had a leader, 'discard' returns to $source."
    elif [[ -n $phase ]]; then
        log "steps are left to do; run this script again"
    fi
    exit "$code"
}

main() {
    local wanted=pd-node
    case "$#:${1:-}" in
        1:move | 1:rehearse | 1:discard) ;;
        1:back) wanted=pd-server ;;
        *) sed -n '2,/^# shellcheck/{/^# shellcheck/d;s/^# \{0,1\}//p}' "${BASH_SOURCE[0]}" >&2 && exit 2 ;;
    esac
    (umask 077 && mkdir -p "$work")
    exec {migration_lock}>"$work/lock"
    flock -n "$migration_lock" || die "this script is already running"
    phase='' paused='' laps='' undo_on_exit=false
    [[ ! -e $work/phase ]] || read -r phase source target token <"$work/phase"
    trap on_exit EXIT
    trap 'exit 130' INT TERM HUP PIPE
    case $1:$phase in
        discard:*)
            discard
            return
            ;;
        rehearse:?*) die "a move was interrupted; use 'move' or 'back'" ;;
        *:stopping | *:discarding) undo ;;
        *:starting | *:verifying | *:completing) finish ;;
    esac
    read_leader
    if [[ $1 == rehearse ]]; then
        rehearse
        log "the cluster is ready to move to $target"
    elif [[ $serving == "$wanted" ]]; then
        log "nothing more to do: $wanted serves the cluster"
    else
        rehearse
        undo_on_exit=true
        switch
    fi
}

[[ ${BASH_SOURCE[0]} != "$0" ]] || main "$@"

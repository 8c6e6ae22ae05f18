# Shared by the scripts of this folder; sourced, never run. Bash 4, no tool beyond coreutils.
# shellcheck shell=bash disable=SC2034

# Folder of the project. A script may be reached through a symbolic link from anywhere.
root=${BASH_SOURCE[0]}
[[ $root == /* && $root != */../* && ! -L $root ]] || root="$(readlink -f "$root")"
root="${root%/scripts/lib.sh}"
node_dist="$root/pd-node/server/target/dist"
ctl_dist="$root/pdctl/target/dist"
node_main=org.pdtoolkit.server.Main
ctl_main=org.pdtoolkit.ctl.Main
drill_main=org.pdtoolkit.tools.training.Drill
# Enough for the JVM to know the way of a request by heart.
drill_requests=20000

# Ends the script: fail EXIT_CODE LINE...
fail() {
    local code=$1
    shift
    printf '%s\n' "$@" >&2
    exit "$code"
}

# Sets java to the launcher of JAVA_HOME, or of the path, java_major to its version, and java_build
# to what tells it from every other JVM: find_java PROGRAM [ARCHIVE]. The archive names the JVM that
# made it; where that is the one, no process is needed to find out what it is.
find_java() {
    local real='' line
    if [[ -r ${2:-}.for ]]; then
        read -r real _ <"$2.for" || true
    fi
    if [[ -n ${JAVA_HOME:-} ]]; then
        java="$JAVA_HOME/bin/java"
        [[ -x $java ]] || fail 2 "$1: JAVA_HOME is $JAVA_HOME, which has no bin/java"
    else
        hash java 2>/dev/null || fail 2 "$1: found no java; install a JDK 17 or newer, or set JAVA_HOME"
        java=${BASH_CMDS[java]}
    fi
    # The release file says the version without the price of starting a JVM.
    java_major=17
    [[ $java -ef $real ]] || real="$(readlink -f "$java")"
    java_build=$real
    if [[ -r ${real%/bin/java}/release ]]; then
        while IFS= read -r line; do
            if [[ $line =~ ^JAVA_VERSION=\"([0-9]+) ]]; then
                java_major=${BASH_REMATCH[1]}
            elif [[ $line == JAVA_RUNTIME_VERSION=* ]]; then
                java_build="$real ${line#*=}"
            fi
        done <"${real%/bin/java}/release"
    fi
    ((java_major >= 17)) || fail 2 "$1: $java is Java $java_major; Java 17 or newer is needed"
}

# Jars get this time of change: an archive is good for jars of one time and size, and a copy made
# without -p has another.
jar_time=1577836800

# Sets class_path to the jars of a distribution, always in the same order: the class-data archive is
# good for exactly one class path. The project's own come first, as every jar before the one with the
# class or file that is wanted is opened. Where the system allows it that names an open folder, not a place,
# so that the archive stays good when the distribution is copied or packaged.
find_class_path() {
    local dist=$1 jar
    local LC_ALL=C
    class_path=
    local folder="$dist/lib"
    if [[ -d /proc/self/fd && -d $folder ]]; then
        exec 9<"$folder"
        folder=/proc/self/fd/9
    fi
    for jar in "$dist"/lib/pd*.jar "$dist"/lib/[!p]*.jar "$dist"/lib/p[!d]*.jar; do
        [[ -e $jar ]] || return 1
        class_path+="${class_path:+:}$folder/${jar##*/}"
    done
    class_path_jar=$jar
}

# Whether the jars of the distribution in class_path have the time that its archive knows. Copies are
# newer than the shell, which spares asking for the very time.
jars_are_dated() {
    [[ $class_path_jar -ot $BASH ]] ||
        [[ $(stat -c %Y "$class_path_jar" 2>/dev/null) == "$jar_time" ]] || date_jars 2>/dev/null
}

date_jars() { touch -d "@$jar_time" "${class_path_jar%/*}"/*.jar; }

# Sets jvm_flags to what pd-node runs with. PD_NODE_JAVA_OPTS replaces heap and collector and may
# add anything else. Compiling only what runs five times as often as usual halves the price of a
# start; what every request passes through is compiled early all the same, since a timestamp costs ten
# times as much before.
find_node_flags() {
    local dist=$1 path pages=''
    # The other members wait 0.7 seconds for a leader that is silent. With a million regions a full
    # collection of the parallel collector takes longer; G1 needs none, and keeps its pauses near 0.1.
    # Left to itself it would take half as much memory again.
    local defaults="-XX:+UseG1GC -XX:MaxGCPauseMillis=100 -XX:GCTimeRatio=4"
    # The heap may grow to half the memory of the machine or container. Compressed references cap it
    # near 30 GiB; the node's estimates of its memory assume them.
    defaults+=' -Xms256m -XX:MaxRAMPercentage=50 -XX:+UseCompressedOops'
    defaults+=' -XX:+UnlockExperimentalVMOptions -XX:G1MaxNewSizePercent=17 -XX:G1ExpandByPercentOfAvailable=5'
    # Large pages shorten the median time for a timestamp, for 30 MB more of memory. A JVM that cannot
    # have them says so aloud.
    if read -r pages 2>/dev/null </sys/kernel/mm/transparent_hugepage/enabled && [[ $pages != *'[never]'* ]]; then
        defaults+=' -XX:+UseTransparentHugePages'
    fi
    read -r -a jvm_flags <<<"-XX:CompileThresholdScaling=5 ${PD_NODE_JAVA_OPTS:-$defaults}"
    # The loops that read jars at the start are not worth the optimising compiler.
    jvm_flags+=(-XX:Tier4BackEdgeThreshold=200000 -XX:Tier4CompileThreshold=75000 -XX:CompileCommand=quiet)
    for path in 'io.grpc.*' 'io.netty.*' 'com.google.protobuf.Coded*'; do
        jvm_flags+=("-XX:CompileCommand=CompileThresholdScaling,$path::*,0.1")
    done
    jvm_flags+=(-XX:+ExitOnOutOfMemoryError -XX:-UsePerfData -Dfile.encoding=UTF-8)
    # Else Netty watches one buffer in 128 for leaks, at the price of two stack traces each.
    jvm_flags+=(-Dio.netty.leakDetection.level=disabled)
    # Newer ones also keep how often the methods ran, and compile the right ones at once.
    if ((java_major >= 24)); then
        add_common_flags "$dist/pd-node.jsa" AOTCache
    else
        add_common_flags "$dist/pd-node.jsa"
    fi
}

# Sets jvm_flags to what pdctl runs with: made to start quickly. Only G1 maps the objects of an
# archive as they are. An archive that is mapped where it was made for needs no corrections, which
# take longer than the command. What runs a few times is not worth compiling.
find_ctl_flags() {
    jvm_flags=(-Xmx256m -XX:+UseG1GC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10
        -XX:-UsePerfData -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0
        -Dfile.encoding=UTF-8)
    # Newer ones also keep how the classes are tied to one another, which takes as long as loading.
    if ((java_major >= 24)); then
        add_common_flags "$1/pdctl.jsa" AOTCache
    else
        add_common_flags "$1/pdctl.jsa"
    fi
}

# Adds to jvm_flags what both programs run with: add_common_flags ARCHIVE [FLAG_THAT_NAMES_IT].
add_common_flags() {
    local archive=$1 flag=${2:-SharedArchiveFile} made_for=''
    # A JVM reads its arguments and names of files in the locale, and repeats the system's messages
    # in its language.
    { export LC_ALL=C.UTF-8; } 2>/dev/null
    unset LANGUAGE
    # An archive of other jars is passed over, without a word on standard output.
    jvm_flags+=(-Xlog:disable '-Xlog:all=error,cds*=off:stderr')
    # A JVM that has to pass over an archive may leave out its own too and start slower than with
    # none; so it is not offered the archive of another JVM or of other jars.
    if [[ -r $archive && -r $archive.for ]]; then
        IFS= read -r made_for <"$archive.for" || true
        if [[ $made_for == "$java_build $class_path" ]] && jars_are_dated; then
            jvm_flags+=("-XX:$flag=$archive")
        fi
    fi
    # Netty and JLine call native code, which newer versions announce with a warning.
    if ((java_major >= 22)); then
        jvm_flags+=(--enable-native-access=ALL-UNNAMED)
    fi
    if ((java_major >= 24)); then
        jvm_flags+=('-Xlog:aot*=off:stderr' --sun-misc-unsafe-memory-access=allow)
    fi
}

# Sets status to the answer of GET PORT PATH on loopback, or to 000. Bash alone; at most 2 seconds.
http_status() {
    local port=$1 path=$2 connection line=''
    status=000
    # The port is below the range that the system takes for outgoing connections, so that this
    # cannot connect to itself.
    if { exec {connection}<>"/dev/tcp/127.0.0.1/$port"; } 2>/dev/null; then
        { printf 'GET %s HTTP/1.1\r\nHost: 127.0.0.1:%s\r\nConnection: close\r\n\r\n' \
            "$path" "$port" >&"$connection"; } 2>/dev/null || true
        if IFS= read -r -t 2 -u "$connection" line 2>/dev/null && [[ $line =~ ^HTTP/1\.1\ ([0-9]{3}) ]]; then
            status=${BASH_REMATCH[1]}
        fi
        exec {connection}>&-
    fi
}

# Prints the whole answer to GET PORT PATH on loopback, or fails. Bash itself reads a socket byte by
# byte, which takes seconds for a page of metrics.
http_page() (
    exec 2>/dev/null {connection}<>"/dev/tcp/127.0.0.1/$1" || exit 1
    printf 'GET %s HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n' "$2" >&"$connection"
    timeout 30 cat <&"$connection"
)

# Sets status and reply to the answer of POST PORT PATH BODY on loopback, the body being JSON.
http_post() {
    local connection line=''
    reply='' status=000
    { exec {connection}<>"/dev/tcp/127.0.0.1/$1"; } 2>/dev/null || return 0
    # A server may refuse and hang up before it has all of the request; that must not end the script.
    (
        trap '' PIPE
        printf 'POST %s HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n%s\r\n%s\r\n\r\n%s' \
            "$2" 'Content-Type: application/json' "Content-Length: ${#3}" "$3" >&"$connection"
    ) 2>/dev/null || true
    IFS= read -r -t 10 -u "$connection" line 2>/dev/null || true
    [[ $line =~ ^HTTP/1.1\ ([0-9]+) ]] && status=${BASH_REMATCH[1]}
    IFS= read -r -d '' -t 10 -u "$connection" reply 2>/dev/null || true
    exec {connection}>&-
}

# Whether something accepts connections on a port of loopback.
port_is_taken() {
    local connection
    if { exec {connection}<>"/dev/tcp/127.0.0.1/$1"; } 2>/dev/null; then
        exec {connection}>&-
        return 0
    fi
    return 1
}

# Whether a process has ended. It stays visible until its parent asks for it, for ever in some containers.
is_gone() {
    local state
    if read -r state 2>/dev/null <"/proc/$1/stat"; then
        [[ ${state##*) } == Z* ]]
    else
        ! kill -0 "$1" 2>/dev/null
    fi
}

# Waits until a process is gone: wait_gone PID SECONDS.
wait_gone() {
    local tenth
    for ((tenth = 0; tenth < $2 * 10; tenth++)); do
        ! is_gone "$1" || return 0
        sleep 0.1
    done
    return 1
}

# Makes the class-data archives of two distributions from the classes that a short run of a real cluster
# and a real pdctl loads: make_archives NODE_DIST CTL_DIST. An archive only makes starting faster;
# without one, everything works.
make_archives() {
    local node=$1 ctl=$2 port attempt pid pids=() leader
    local work="$node/training"
    find_java "${0##*/}"
    rm -rf "$work" "$node"/pd-node.jsa* "$ctl"/pdctl.jsa*
    mkdir -p "$work"
    for ((attempt = 0; attempt < 20; attempt++)); do
        port=$((20000 + RANDOM % 10000))
        port_is_taken "$port" || port_is_taken $((port + 1)) ||
            port_is_taken $((port + 2)) || port_is_taken $((port + 3)) || break
    done
    find_class_path "$node" && date_jars || return 1
    PD_NODE_JAVA_OPTS='-XX:+UseParallelGC -Xmx256m' find_node_flags "$node"
    # Only newer JVMs keep what their compilers have learnt.
    ((java_major >= 24)) || jvm_flags+=(-XX:TieredStopAtLevel=1)
    start_trainee "$work" "$port" 1
    if ((java_major >= 24)); then
        jvm_flags+=(-XX:AOTMode=record "-XX:AOTConfiguration=$work/pd-node.classes")
    else
        jvm_flags+=(-Xshare:off "-XX:DumpLoadedClassList=$work/pd-node.classes")
    fi
    start_trainee "$work" "$port" 0
    # So the first change of leaders finds its classes ready, on either side.
    for leader in pd0 pd1 pd0; do
        lead_training "$port" "$leader" || break
    done
    http_status "$port" /metrics
    if ((java_major >= 24)); then
        "$java" -XX:TieredStopAtLevel=1 -cp "$class_path" "$drill_main" "http://127.0.0.1:$port" \
            "$drill_requests" >"$work/drill.log" 2>&1 || true
    fi
    if find_class_path "$ctl" && date_jars; then
        find_ctl_flags "$ctl"
        list_ctl_classes "$work" "http://127.0.0.1:$port"
    fi
    kill -TERM "${pids[1]}" 2>/dev/null || true
    wait_gone "${pids[1]}" 60 || true
    { kill -KILL "${pids[@]}" || true; wait "${pids[@]}" || true; } 2>/dev/null
    dump_archive "$work" "$ctl/pdctl.jsa" "${jvm_flags[@]}" &
    pid=$!
    # G1 writes the objects of the start down too; every collector can read them.
    # It has to know of the same modules as the JVM that uses it, hence the node's flags.
    (
        find_class_path "$node"
        PD_NODE_JAVA_OPTS='-XX:+UseG1GC -Xmx512m' find_node_flags "$node"
        dump_archive "$work" "$node/pd-node.jsa" "${jvm_flags[@]}"
    ) || true
    wait "$pid" || true
    # The logs stay when the run went wrong, for whoever wonders about slow starts.
    if [[ $status == 200 && -s $node/pd-node.jsa && -s $ctl/pdctl.jsa ]]; then
        rm -rf "$work"
    else
        return 1
    fi
}

# Starts member 0 or 1 of the training cluster and adds it to pids: start_trainee WORK FIRST_PORT NUMBER.
start_trainee() {
    local host=http://127.0.0.1 own=$(($2 + 2 * $3))
    "$java" "${jvm_flags[@]}" -cp "$class_path" "$node_main" --name "pd$3" --data-dir "$1/data$3" \
        --client-urls "$host:$own" --peer-urls "$host:$((own + 1))" \
        --initial-cluster "pd0=$host:$(($2 + 1)),pd1=$host:$(($2 + 3))" >"$1/log$3" 2>&1 &
    pids+=("$!")
}

# Makes a member leader of the training cluster: lead_training PORT NAME.
lead_training() {
    # Busy machines need long, and would need the archive most.
    local deadline=$((SECONDS + 120))
    until [[ $(http_page "$1" /pd/api/v1/leader) == *"\"$2\""* ]]; do
        ((SECONDS < deadline)) && kill -0 "${pids[0]}" && kill -0 "${pids[1]}" || return 1
        http_post "$1" "/pd/api/v1/leader/transfer/$2" ''
        sleep 0.1
    done 2>/dev/null
    # A follower turns to a new leader for its regions within a second.
    [[ $2 == pd0 ]] || sleep 1.5
}

# Writes the archive of the classes that WORK lists, and notes what it is good for:
# dump_archive WORK ARCHIVE JVM_FLAG...
dump_archive() {
    local work=$1 archive=$2 name=${2##*/}
    shift 2
    [[ -s $work/${name%.jsa}.classes ]] || return 1
    local make=(-Xshare:dump "-XX:SharedClassListFile=$work/${name%.jsa}.classes"
        "-XX:SharedArchiveFile=$work/$name")
    if ((java_major >= 24)); then
        make=(-XX:AOTMode=create "-XX:AOTConfiguration=$work/${name%.jsa}.classes"
            "-XX:AOTCache=$work/$name")
    fi
    # Half an archive would crash the next JVM, so it appears when it is whole.
    "$java" "$@" "${make[@]}" -cp "$class_path" >"$work/$name.log" 2>&1 || return 1
    [[ -s $work/$name ]] || return 1
    printf '%s %s\n' "$java_build" "$class_path" >"$archive.for" && mv -f "$work/$name" "$archive"
}

# Lists the classes of a pdctl that runs what people run most, and of one whose command fails:
# list_ctl_classes WORK URL. Without a server most of them are loaded all the same. gc-state calls by
# gRPC, for which the node has classes that it needs as soon as a client comes.
list_ctl_classes() {
    local record=(-Xshare:off "-XX:DumpLoadedClassList=$1/pdctl.classes")
    local lines=(member 'member -o json' 'member -o table' 'member leader show' health ping 'tso 1'
        store region 'config show' 'gc-state all')
    if ((java_major >= 24)); then
        # All that is in the cache of a newer JVM is loaded at each start, so that only the commands
        # that must be quick belong into it.
        record=(-XX:AOTMode=record "-XX:AOTConfiguration=$1/pdctl.classes")
    else
        lines+=('health -o table' 'region --jq .count' version help 'member --help' 'store 1'
            'member nobody')
    fi
    printf '%s\n' "${lines[@]}" |
        "$java" "${jvm_flags[@]}" "${record[@]}" -cp "$class_path" "$ctl_main" \
            -u "$2" --timeout 2s --continue-on-error >"$1/ctl.log" 2>&1 || true
}

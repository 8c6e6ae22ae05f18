# Functions shared by the scripts. Source this file; do not run it.
# What the launchers call must work with macOS's Bash 3.2. Nothing here may need GNU's tools or /proc.
# shellcheck shell=bash disable=SC2034

# The root of the checkout, or PREFIX/lib/pd-toolkit in an installed copy.
# A script may be started through a symbolic link from any directory.
root=${BASH_SOURCE[0]}
[[ $root == /* && $root != */../* && ! -L $root ]] || root="$(readlink -f "$root")"
root="${root%/scripts/lib.sh}"
if [[ -d $root/pd-node/lib || -d $root/pdctl/lib ]]; then
    installed=true node_dist="$root/pd-node" ctl_dist="$root/pdctl"
    missing_jars="jars are missing in $root; install pd-toolkit again"
else
    installed=false node_dist="$root/pd-node/server/target/dist" ctl_dist="$root/pdctl/target/dist"
    missing_jars="not built yet; run $root/scripts/build"
fi
node_main=org.pdtoolkit.server.Main
ctl_main=org.pdtoolkit.ctl.Main

# Prints the lines to stderr and exits: fail EXIT_CODE LINE...
fail() {
    local code=$1
    shift
    printf '%s\n' "$@" >&2
    # For an EXIT trap.
    failure=${!#}
    exit "$code"
}

# Exits if this Bash is too old for a script other than the launchers: require_new_bash PROGRAM.
require_new_bash() {
    ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] >= 404)) ||
        fail 2 "$1: needs Bash 4.4 or newer, but this is ${BASH_VERSION%%(*}; on macOS, run 'brew install bash'"
}

# Sets java to the launcher in JAVA_HOME, the packaged runtime or PATH, java_major to its major version,
# and java_build to a string that identifies this JVM: find_java PROGRAM [ARCHIVE].
# ARCHIVE.for names the JVM that created the archive. If that JVM is in use, no subprocess is needed
# to resolve its path.
find_java() {
    local real='' packaged=$root/runtime/bin/java
    local missing="$1: java not found; install Java 25 or newer, or set JAVA_HOME"
    java_major=0
    if [[ -r ${2:-}.for ]]; then
        read -r real _ <"$2.for" || true
    fi
    if [[ -n ${JAVA_HOME:-} && -x $JAVA_HOME/bin/java ]]; then
        java=$JAVA_HOME/bin/java
        describe_java "$real"
    elif [[ -n ${JAVA_HOME:-} && ! -x $packaged ]]; then
        fail 2 "$1: JAVA_HOME is $JAVA_HOME, which has no bin/java"
    elif [[ ! -x $packaged ]]; then
        hash java 2>/dev/null || fail 2 "$missing"
        if ((BASH_VERSINFO[0] >= 4)); then java=${BASH_CMDS[java]}; else java=$(hash -t java); fi
        # macOS has this program even without a JDK. It only starts the default one.
        if [[ $java == /usr/bin/java && -x /usr/libexec/java_home ]]; then
            java=$(/usr/libexec/java_home 2>/dev/null)/bin/java || fail 2 "$missing"
        fi
        describe_java "$real"
    fi
    # An unusable JAVA_HOME, which is often meant for another program, does not displace the runtime.
    if [[ -x $packaged ]] && ((java_major < 25)); then
        java=$packaged
        describe_java "$packaged"
    fi
    ((java_major >= 25)) || fail 2 "$1: $java is Java $java_major; Java 25 or newer is needed"
}

# Sets java_major and java_build for $java: describe_java LIKELY_REAL_PATH.
describe_java() {
    local real=$1 line version='' number='(VERSION=|version )"(1\.)?([0-9]+)'
    [[ $java -ef $real ]] || real="$(readlink -f "$java")"
    java_build=$real
    # Read the version from the release file, which is faster than starting a JVM.
    if [[ -r ${real%/bin/java}/release ]]; then
        while IFS= read -r line; do
            if [[ $line == JAVA_VERSION=* ]]; then
                version=$line
            elif [[ $line == JAVA_RUNTIME_VERSION=* ]]; then
                java_build="$real ${line#*=}"
            fi
        done <"${real%/bin/java}/release"
    else
        # Java 8 in jre/bin and the wrappers of version managers have no such file beside them.
        version=$("$java" -version 2>&1 </dev/null) || true
    fi
    java_major=25
    [[ ! $version =~ $number ]] || java_major=${BASH_REMATCH[3]}
    # The packaged runtime moves with the programs, and their archives stay valid.
    java_build=${java_build#"$root/"}
}

# Sets class_path to the jars of a distribution, always in the same order, because a class-data
# archive is valid for exactly one class path. The project's jars come first, because a lookup opens
# every jar before the one that has the class or resource.
# Where /proc exists, the class path refers to the directory by file descriptor, so the archive
# stays valid when the distribution is moved, or copied with its file times.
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
        # Only 'pd-node certs' needs Bouncy Castle, whose manifests the JVM would read at every start.
        [[ ${jar##*/} != bc*-jdk18on-*.jar ]] || continue
        # A member with TLS loads the one for its processor itself.
        [[ ${jar##*/} != AmazonCorrettoCryptoProvider-*.jar ]] || continue
        class_path+="${class_path:+:}$folder/${jar##*/}"
    done
}

# Succeeds if no jar has been replaced since the archive was created: jars_unchanged ARCHIVE.
# The JVM accepts an archive only for jars with the recorded modification time. scripts/class-data
# gives the jars and ARCHIVE.for the same time, so Bash can check this without a subprocess.
jars_unchanged() {
    local jar
    for jar in "${1%/*}"/lib/*.jar; do
        [[ ! $jar -nt $1.for && ! $jar -ot $1.for ]] || return 1
    done
}

# Prints "MODE|SIZE|TIME|PATH" for each file that scripts/build reads, and for the files under further
# paths of the checkout: list_inputs [PATH...]. Unlike a comparison of times, a comparison of two
# lists also detects a file that was deleted, renamed or replaced with an older one.
list_inputs() (
    cd "$root" || exit
    local poms=(*/pom.xml) describe=(-exec env TZ=UTC0 stat -c '%a|%s|%y|%n' {} +)
    # BSD's stat has other options.
    stat -c %s . >/dev/null 2>&1 || describe=(-exec stat -f '%Lp|%z|%Fm|%N' {} +)
    {
        find pom.xml .mvn "$@" -name target -prune -o ! -type d "${describe[@]}"
        find "${poms[@]%/*}" \( -name target ! -path '*/src/*' -o -path '*/src/test' \) -prune -o \
            ! -type d \( -path '*/src/*' -o -name pom.xml \) "${describe[@]}"
    } | LC_ALL=C sort -u
)

# Succeeds if the target directory of some module has an entry: has_output PATTERN.
has_output() { [[ -n $(cd "$root" && find . \( -name src -o -path ./target \) -prune -o -path "*/target/$1" -print -quit) ]]; }

# Prints the checkout's commit, with "-dirty" if a tracked file has changed, or None without Git.
source_commit() {
    { [[ -e $root/.git ]] && git -C "$root" describe --always --dirty --abbrev=40 --exclude '*' 2>/dev/null; } ||
        echo None
}

# Sets heap_mib to the size in PD_NODE_HEAP, or to nothing if that is unset.
find_heap_size() {
    heap_mib=''
    [[ -n ${PD_NODE_HEAP:-} ]] || return 0
    [[ $PD_NODE_HEAP =~ ^([1-9][0-9]{0,6})\ ?([mMgG])(i?[bB])?$ ]] ||
        fail 2 "pd-node: invalid PD_NODE_HEAP '$PD_NODE_HEAP': expected a whole number of MiB or GiB, such as 4GiB"
    heap_mib=${BASH_REMATCH[1]}
    [[ ${BASH_REMATCH[2]} == [mM] ]] || heap_mib=$((heap_mib * 1024))
}

# Sets jvm_flags to the JVM flags of a node, or with "pd-tools" to those of the offline tools:
# find_node_flags DIST [pd-tools]. PD_NODE_HEAP sets the heap's limit. PD_NODE_JAVA_OPTS replaces the heap
# and collector flags, and overrides the others.
# Five times higher compile thresholds save a quarter of the CPU cost of startup. The network libraries are
# still compiled early, because a timestamp costs ten times as much until they are.
find_node_flags() {
    local dist=$1 program=${2:-pd-node} path pages='' heap_mib log_flags chosen scaling=5
    find_heap_size
    # Followers wait 0.7 seconds for a silent leader. With a million regions, a full collection of
    # the parallel collector takes longer than that. G1 needs no full collection and keeps its
    # pauses near 0.1 seconds. With its default tuning, G1 would use 50% more memory.
    local defaults="-XX:+UseG1GC -XX:MaxGCPauseMillis=100 -XX:GCTimeRatio=4"
    # The heap may grow to half the memory of the machine or container. Compressed references cap it
    # near 30 GiB; the node's estimates of its memory assume them.
    if [[ -n $heap_mib ]]; then
        defaults+=" -Xms$((heap_mib < 256 ? heap_mib : 256))m"
    else
        defaults+=' -Xms256m -XX:MaxRAMPercentage=50 -XX:+UseCompressedOops'
    fi
    defaults+=' -XX:+UnlockExperimentalVMOptions -XX:G1MaxNewSizePercent=17 -XX:G1ExpandByPercentOfAvailable=1'
    # Collect after a minute without a collection. Otherwise the garbage of an idle member slowly fills
    # the whole young generation, and the heap never shrinks after a peak.
    defaults+=' -XX:G1PeriodicGCInterval=60000'
    # Huge pages reduce the median TSO latency and cost 30 MB of memory. Request them only if they
    # are available, because the JVM prints a warning otherwise.
    if read -r pages 2>/dev/null </sys/kernel/mm/transparent_hugepage/enabled && [[ $pages != *'[never]'* ]]; then
        defaults+=' -XX:+UseTransparentHugePages'
    fi
    [[ -z ${PD_NODE_JAVA_OPTS:-} ]] || defaults=''
    [[ $program == pd-node ]] || scaling=1
    IFS=' ' read -r -a jvm_flags <<<"-XX:CompileThresholdScaling=$scaling $defaults"
    # Keep the optimising compiler from compiling the loops that read jars at startup.
    jvm_flags+=(-XX:Tier4BackEdgeThreshold=200000 -XX:Tier4CompileThreshold=75000 -XX:CompileCommand=quiet)
    # With its default inlining, that compiler compiles Netty's deep call chains again for each caller.
    # Less inlining halves its CPU time, so a new leader reaches its full speed sooner.
    jvm_flags+=(-XX:MaxInlineLevel=5 -XX:FreqInlineSize=100 -XX:InlineSmallCode=1000)
    for path in 'io.grpc.*' 'io.netty.*' 'com.google.protobuf.Coded*'; do
        jvm_flags+=("-XX:CompileCommand=CompileThresholdScaling,$path::*,0.1")
    done
    # The code that handles requests keeps the usual thresholds, or a rare call would never be compiled.
    [[ $program != pd-node ]] || for path in org.pdtoolkit com.fasterxml org.h2; do
        jvm_flags+=("-XX:CompileCommand=CompileThresholdScaling,$path.*::*,0.2")
    done
    # Only the optimising compiler uses the processor's SHA instructions, which are ten times as fast.
    for path in SHA2::implCompress 'DigestBase::implCompressMultiBlock*'; do
        jvm_flags+=("-XX:CompileCommand=CompileThresholdScaling,sun.security.provider.$path,0.01")
    done
    jvm_flags+=(-XX:+ExitOnOutOfMemoryError -XX:-UsePerfData -XX:+UnlockDiagnosticVMOptions)
    # The tools listen on no port, so their archive may keep its address.
    [[ $program == pd-node ]] || jvm_flags+=(-XX:ArchiveRelocationMode=0)
    # By default Netty tracks one buffer in 128 for leaks, which costs two stack traces each.
    jvm_flags+=(-Dio.netty.leakDetection.level=disabled)
    # Netty's flight recorder events cannot be archived, and slow down the start.
    jvm_flags+=(-Dio.netty.jfr.enabled=false)
    add_common_flags "$dist/$program.jsa" "${PD_NODE_JAVA_OPTS:-}"
    yield_to_inherited_options
    # The JVM takes the last value of a flag. The node's text formats depend on the encoding.
    IFS=$' \t\r\n' read -r -d '' -a chosen \
        <<<"${heap_mib:+-Xmx${heap_mib}m} ${PD_NODE_JAVA_OPTS:-} -Dfile.encoding=UTF-8" || true
    jvm_flags+=("${chosen[@]}")
}

# Keeps jvm_flags and log_flags from overriding JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS, which the JVM
# reads in this order before its command line.
yield_to_inherited_options() {
    local inherited=" ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} " flag kept=() pattern
    local named='^(-XX:|-D)[+-]?([[:alnum:].]+)'
    if [[ -n ${JAVA_TOOL_OPTIONS:-} ]]; then
        export JAVA_TOOL_OPTIONS="${log_flags[*]} $JAVA_TOOL_OPTIONS"
    elif [[ -n ${JDK_JAVA_OPTIONS:-} ]]; then
        export JDK_JAVA_OPTIONS="${log_flags[*]} $JDK_JAVA_OPTIONS"
    else
        jvm_flags+=("${log_flags[@]}")
        return 0
    fi
    for flag in "${jvm_flags[@]}"; do
        # Compile commands add up, and the flags that follow an Unlock flag need it.
        if [[ $flag != -XX:CompileCommand=* && $flag != -XX:+Unlock* && $flag =~ $named ]]; then
            pattern="[[:space:]]${BASH_REMATCH[1]}[+-]?${BASH_REMATCH[2]}[=[:space:]]"
            [[ ! $inherited =~ $pattern ]] || continue
        fi
        [[ $flag != -Xms* || ! $inherited =~ [[:space:]](-Xms|-XX:InitialHeapSize=) ]] || continue
        kept+=("$flag")
    done
    jvm_flags=("${kept[@]}")
}

# Sets jvm_flags to the JVM flags of pdctl, which are tuned for startup time. The serial collector
# starts no threads, and has the cheapest barriers. The archive is mapped at its original address, because
# relocating it takes longer than the command.
find_ctl_flags() {
    local log_flags
    jvm_flags=(-XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0
        -Dfile.encoding=UTF-8)
    # Replaying the method profiles of the training compiles methods that a short command does not need.
    jvm_flags+=(-XX:-AOTRecordTraining -XX:-AOTReplayTraining)
    # Reflection by method handles would generate classes for each record of a response.
    jvm_flags+=(-Djdk.reflect.useNativeAccessorOnly=true)
    local inherited="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
    # Unless the user sizes it, the heap may grow to half the memory of the machine or container. It starts
    # small on any machine, because garbage fills it before the first collection. The archive needs
    # compressed references, which cap it near 30 GiB.
    [[ $inherited =~ -Xm[snx]|HeapSize=|RAMPercentage= ]] || jvm_flags+=(-Xms256m)
    [[ $inherited =~ -Xmx|MaxHeapSize=|MaxRAMPercentage= ]] || jvm_flags+=(-XX:MaxRAMPercentage=50 -XX:+UseCompressedOops)
    # Leaves room for that heap under 'ulimit -v'.
    jvm_flags+=(-XX:CompressedClassSpaceSize=128m)
    # The JVM refuses a second collector.
    [[ $inherited =~ -XX:\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC ]] || jvm_flags+=(-XX:+UseSerialGC)
    add_common_flags "$1/pdctl.jsa"
    # Scripts parse pdctl's output, so an inherited JVM log stays off.
    jvm_flags+=("${log_flags[@]}")
}

# Adds the flags that both programs use to jvm_flags, and sets log_flags to those of the JVM's log:
# add_common_flags ARCHIVE [USER_OPTIONS].
add_common_flags() {
    local archive=$1 made_for=''
    # The locale determines how the JVM decodes arguments and file names, and the language of
    # operating system error messages.
    if [[ $OSTYPE == darwin* ]]; then export LC_ALL=en_US.UTF-8; else export LC_ALL=C.UTF-8; fi 2>/dev/null
    unset LANGUAGE
    # Keep warnings about a mismatched archive off standard output.
    log_flags=(-Xlog:disable '-Xlog:all=error,cds*=off,aot*=off:stderr')
    # Pass the archive only if it was created for this JVM and these jars. A JVM that rejects an
    # archive may skip its default archive too, and then starts more slowly.
    # The JVM does not start if the user's options choose another kind of class data.
    local chosen="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-} ${2:-}"
    if [[ -r $archive && -r $archive.for && ! $chosen =~ -Xshare|-XX:(Shared|DumpLoadedClassList|ArchiveClassesAtExit|AOT[CM]) ]]; then
        IFS= read -r made_for <"$archive.for" || true
        if [[ $made_for == "$java_build $class_path" ]] && jars_unchanged "$archive"; then
            jvm_flags+=("-XX:AOTCache=$archive")
        fi
    fi
    # Netty and JLine call native code. The JVM prints a warning unless that is enabled.
    jvm_flags+=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
}

# Sends a GET request on loopback and sets status to the HTTP status, or to 000 if there is no
# response within 2 seconds: http_status PORT PATH. Uses only Bash builtins.
http_status() {
    local port=$1 path=$2 connection line=''
    status=000
    # The port is below the ephemeral range, so the socket cannot connect to itself.
    if { exec {connection}<>"/dev/tcp/127.0.0.1/$port"; } 2>/dev/null; then
        { printf 'GET %s HTTP/1.1\r\nHost: 127.0.0.1:%s\r\nConnection: close\r\n\r\n' \
            "$path" "$port" >&"$connection"; } 2>/dev/null || true
        if IFS= read -r -t 2 -u "$connection" line 2>/dev/null && [[ $line =~ ^HTTP/1\.1\ ([0-9]{3}) ]]; then
            status=${BASH_REMATCH[1]}
        fi
        exec {connection}>&-
    fi
}

# Prints the whole response to a GET request on loopback, or fails: http_get PORT PATH.
# Uses cat, because Bash reads a socket byte by byte, which takes seconds for /metrics.
http_get() (
    exec 2>/dev/null {connection}<>"/dev/tcp/127.0.0.1/$1" || exit 1
    printf 'GET %s HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n' "$2" >&"$connection"
    run_limited 30 cat <&"$connection"
)

# Posts a JSON body on loopback and sets status and reply: http_post PORT PATH BODY.
http_post() {
    local connection line=''
    reply='' status=000
    { exec {connection}<>"/dev/tcp/127.0.0.1/$1"; } 2>/dev/null || return 0
    # The server may reject the request and close the connection early. Ignore the SIGPIPE.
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

# Succeeds if a loopback port accepts connections.
port_is_taken() {
    local connection
    if { exec {connection}<>"/dev/tcp/127.0.0.1/$1"; } 2>/dev/null; then
        exec {connection}>&-
        return 0
    fi
    return 1
}

# Succeeds if a process has exited. Zombies count as exited: some containers never reap them.
# The main thread becomes a zombie first, while other threads may still hold the ports and locks.
is_gone() {
    local state threads
    if read -r state 2>/dev/null <"/proc/$1/stat"; then
        threads=("/proc/$1/task"/*)
        [[ ${state##*) } == Z* ]] && ((${#threads[@]} <= 1))
    else
        ! kill -0 "$1" 2>/dev/null
    fi
}

# Waits until a process has exited: wait_gone PID SECONDS.
wait_gone() {
    local tenth
    for ((tenth = 0; tenth < $2 * 10; tenth++)); do
        ! is_gone "$1" || return 0
        sleep 0.1
    done
    return 1
}

# Runs a program, and kills it after some time: run_limited SECONDS PROGRAM... Returns 124 then, like
# GNU's timeout, which macOS lacks.
run_limited() (
    local child end=$((SECONDS + $1))
    "${@:2}" <&0 &
    child=$!
    # A background process ignores Ctrl-C.
    trap 'kill -KILL "$child" 2>/dev/null; exit 130' INT TERM
    while kill -0 "$child" 2>/dev/null; do
        if ((SECONDS > end)); then
            { kill -KILL "$child" && wait "$child"; } 2>/dev/null || true
            exit 124
        fi
        sleep 0.02
    done
    wait "$child"
)

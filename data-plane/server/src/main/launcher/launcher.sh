#!/bin/sh
# Starts the server in this process: the pid stays the same, and nothing is printed that the server does not print.
# Finds a JDK of version 25 or later in JAVA_HOME, where the build found it, on the PATH, then in the usual places.

self=$0
case $self in
    */*) ;;
    *) self=$(command -v -- "$0") ;;
esac
name=${0##*/}
while [ -h "$self" ]; do
    target=$(readlink "$self")
    case $target in
        /*) self=$target ;;
        *) self=${self%/*}/$target ;;
    esac
done
home=${self%/*}

# Whether $1 is the home of a JDK that is new enough; reads its release file without starting anything.
suits() {
    [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 1
    while IFS== read -r key value; do
        if [ "$key" = JAVA_VERSION ]; then
            value=${value#\"}
            java_version=${value%%[!0-9]*}
            [ "${java_version:-0}" -ge 25 ]
            return
        fi
    done <"$1/release"
    return 1
}

find_java() {
    [ -n "$JAVA_HOME" ] && suits "$JAVA_HOME" && java_home=$JAVA_HOME && return
    [ -r "$home/lib/java-home" ] && read -r built <"$home/lib/java-home" && suits "$built" &&
        java_home=$built && return
    on_path=$(command -v java) && on_path=$(readlink -f "$on_path") &&
        suits "${on_path%/bin/java}" && java_home=${on_path%/bin/java} && return
    for candidate in /usr/lib/jvm/*25* /usr/lib/jvm/* /opt/java/* /opt/jdk* "$HOME"/.sdkman/candidates/java/* \
        /Library/Java/JavaVirtualMachines/*/Contents/Home; do
        suits "$candidate" && java_home=$candidate && return
    done
    echo "$name: no JDK of version 25 or later found; set JAVA_HOME to one" >&2
    exit 1
}
find_java
# For train-caches, which must use the same JDK.
if [ -n "$PENSTOCK_PRINT_JAVA_HOME" ]; then
    echo "$java_home"
    exit
fi

# Whether the arguments look like those of a node of a cluster. One that was taken for a node alone says so in its log.
clustered() {
    while [ $# -gt 0 ]; do
        case $1 in
            -cluster* | --cluster*) return 0 ;;
            -c | --c | -config | --config) has_cluster "${2-}" && return 0 ;;
            -c=* | --c=* | -config=* | --config=*) has_cluster "${1#*=}" && return 0 ;;
        esac
        shift
    done
    return 1
}
# Regular files only: a pipe can be read once. The first 500 lines only: a shell reads slowly.
has_cluster() {
    [ -f "$1" ] && [ -r "$1" ] || return 1
    lines=0
    while [ $((lines += 1)) -le 500 ] && { read -r key value || [ -n "$key" ]; }; do
        case $key in
            cluster | cluster[:={]* | '"cluster"'*) return 0 ;;
        esac
    done <"$1"
    return 1
}
cache=$home/lib/@NAME@.alone.aot
collector="-XX:+UseSerialGC -Dpenstock.assumedAlone=true"
# With less inlining the code is compiled sooner, and runs as fast.
tuning="-XX:MaxInlineLevel=5 -XX:InlineSmallCode=700 -XX:FreqInlineSize=100"
# A method that was hot in training runs as C1 code for about 200 times this many calls before it is profiled for C2.
tiers=-XX:Tier2ProfileDelayFactor=25
small_heap= trim_native=
if clustered "$@"; then
    cache=$home/lib/@NAME@.cluster.aot
    # A pause longer than the election time-out costs a node all that it leads.
    collector="-XX:+UseG1GC -XX:MaxGCPauseMillis=15 -XX:MaxTenuringThreshold=1"
    # The heap starts small and grows with the load. HeapTrimmer shrinks it again with concurrent cycles.
    small_heap="-Xms48m -XX:G1HeapRegionSize=2m -XX:MinHeapFreeRatio=20 -XX:MaxHeapFreeRatio=50"
    small_heap="$small_heap -XX:+UnlockExperimentalVMOptions -XX:G1MaxNewSizePercent=35"
    small_heap="$small_heap -XX:+ExplicitGCInvokesConcurrent -Dpenstock.trimHeap=true"
    export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
    # The JVM warns where the C library cannot trim.
    for glibc in /lib/*/libc.so.6 /lib64/libc.so.6; do
        [ ! -e "$glibc" ] || trim_native=-XX:TrimNativeHeapInterval=10000
    done
    # C2 runs at a low priority, which CompilerPriority sets once for all its threads.
    tuning="$tuning $trim_native -XX:-UseDynamicNumberOfCompilerThreads -Dpenstock.compilerNice=10"
    # At its own address, only the used pages of the start-up cache become resident.
    tuning="$tuning -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0"
    # Replication has much more hot code: C1 takes it after four calls.
    tiers="$tiers -XX:Tier0InvokeNotifyFreqLog=2"
fi
case "$PENSTOCK_JAVA_OPTS" in
    *+UseSerialGC* | *+UseParallelGC* | *+UseG1GC* | *+UseZGC* | *+UseShenandoahGC*) collector= small_heap= ;;
esac
# An operator's own sizes could contradict these, also from a file of options.
case "${JAVA_TOOL_OPTIONS-} ${JDK_JAVA_OPTIONS-} $PENSTOCK_JAVA_OPTS" in
    *-Xm[sn]* | *InitialHeap* | *InitialRAM* | *MinHeap* | *HeapFreeRatio* | *NewSize* | *RegionSize* | *ExplicitGC*) small_heap= ;;
    *-Xminf* | *-Xmaxf* | *" @"* | *VMOptionsFile* | *-XX:Flags=*) small_heap= ;;
esac

@MEMORY@
size_memory "" || exit 1

set -- -cp "$home/lib/@NAME@.jar" -Djava.library.path="$home/lib/native" io.penstock.server.Main "$@"
# The cache belongs to exactly this jar and JDK; without a fitting one the server only starts more slowly.
# The JVM's own warning is off, because it goes to the standard output. The server logs a rejected cache instead.
case ${PENSTOCK_AOT-} in
    *[Oo][Ff][Ff]*) cache= ;;
esac
if [ -r "$cache" ]; then
    set -- -XX:AOTCache="$cache" -Dpenstock.startupCache="$cache" -Xlog:aot=off -Xlog:cds=off "$@"
    # Later JDKs lack the delay factors.
    if [ "$java_version" = 25 ]; then
        tuning="$tuning -XX:+UnlockDiagnosticVMOptions -XX:Tier0ProfileDelayFactor=1 -XX:Tier0ProfilingStartPercentage=100000 $tiers"
    fi
fi
# Under nohup, or as a background job of a script, HUP and INT (bits 1 and 2) come ignored, and a JVM leaves them so.
heed=
if [ -r /proc/$$/status ]; then
    while read -r key mask && [ "$key" != SigIgn: ]; do :; done </proc/$$/status
    case $mask in
        *[048c]) ;;
        *) env --default-signal=HUP,INT true 2>/dev/null && heed="env --default-signal=HUP,INT" ;;
    esac
fi
# The JVM samples threads for Flight Recorder with USR2 by default, which would start lame duck mode.
export _JAVA_SR_SIGNUM="${_JAVA_SR_SIGNUM:-16}"
exec $heed "$java_home/bin/java" @JVM_FLAGS@ $collector $small_heap $tuning $memory $PENSTOCK_JAVA_OPTS -Dpenstock.executable="$name" -Dpenstock.pid=$$ "$@"

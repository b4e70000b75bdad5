# shellcheck shell=sh
# Sizes the JVM's memory; assemble.sh copies this into the launcher. It starts no other program.

# Lowers $limit (MiB) to the limits in the files named $3 of the control group $2 below the mount $1 and its parents.
lower_to_cgroup() {
    group=${2%/}
    while :; do
        if [ -r "$1$group/$3" ] && read -r bytes <"$1$group/$3"; then
            # No limit is "max" in cgroup v2, and a number of 19 digits in v1.
            case $bytes in
                '' | *[!0-9]* | ???????????????????*) ;;
                *) [ $((bytes / 1048576)) -ge "$limit" ] || limit=$((bytes / 1048576)) ;;
            esac
        fi
        case $group in
            */*) group=${group%/*} ;;
            *) return 0 ;;
        esac
    done
}

# Sets $limit to the MiB that the container or the machine has, or to nothing. $1 is the root of the file system.
detect_limit() {
    limit=
    [ -r "$1/proc/meminfo" ] && read -r _ kibibytes _ <"$1/proc/meminfo" || return 0
    limit=$((kibibytes / 1024))
    [ -r "$1/proc/self/cgroup" ] || return 0
    while IFS=: read -r _ controllers path; do
        case ,$controllers, in
            ,,) lower_to_cgroup "$1/sys/fs/cgroup" "$path" memory.max ;;
            *,memory,*) lower_to_cgroup "$1/sys/fs/cgroup/memory" "$path" memory.limit_in_bytes ;;
        esac
    done <"$1/proc/self/cgroup"
}

# Sets $limit from a size such as 512MiB or "2 GB". All units are powers of 1,024, as in Docker and the JVM.
parse_limit() {
    size=${1#"${1%%[![:space:]]*}"}
    number=${size%%[!0-9]*}
    unit=${size#"$number"}
    unit=${unit#"${unit%%[![:space:]]*}"}
    unit=${unit%"${unit##*[![:space:]]}"}
    # The shell reads a leading zero as octal.
    number=${number#"${number%%[!0]*}"}
    case $number in
        '' | ?????????????*) return 1 ;;
    esac
    case $unit in
        '') limit=$((number / 1048576)) ;;
        [Mm] | [Mm][IiBb] | [Mm][Ii][Bb]) limit=$number ;;
        [Gg] | [Gg][IiBb] | [Gg][Ii][Bb]) limit=$((number * 1024)) ;;
        *) return 1 ;;
    esac
    [ "$limit" -ge 320 ] && [ "$limit" -le 67108864 ]
}

# Sets $memory to the JVM's flags. $1 is the root of the file system.
size_memory() {
    if [ -z "${PENSTOCK_MEMORY-}" ]; then
        detect_limit "$1"
    elif ! parse_limit "$PENSTOCK_MEMORY"; then
        echo "nats-server: PENSTOCK_MEMORY must be a whole number of MiB or GiB and at least 320MiB," \
            "such as 512MiB or 4GiB, not \"$PENSTOCK_MEMORY\"" >&2
        return 1
    fi
    memory=
    [ -n "$limit" ] || return 0
    direct=$((limit / 8 + 16))
    # The JVM needs 176 MiB for classes, code, stacks and the collector. What is left over serves as page cache.
    heap=$((limit - direct - 176))
    [ "$heap" -le $((limit / 2)) ] || heap=$((limit / 2))
    [ "$heap" -ge 64 ] || heap=64
    # From 32 GiB references double in size, which pays only for a much larger heap.
    [ "$heap" -le 30720 ] || [ "$heap" -ge 61440 ] || heap=30720
    memory=-Dpenstock.memoryLimit=$((limit * 1048576))
    own="${JAVA_TOOL_OPTIONS-} ${JDK_JAVA_OPTIONS-} ${PENSTOCK_JAVA_OPTS-}"
    case $own in
        *-Xm[xs]* | *HeapSize=* | *MaxRAM*) ;;
        *) memory="$memory -Xmx${heap}m" ;;
    esac
    case $own in
        *MaxDirectMemorySize=*) ;;
        *) memory="$memory -XX:MaxDirectMemorySize=${direct}m" ;;
    esac
    # The C library keeps freed memory in up to eight arenas a core.
    [ "$limit" -gt 2048 ] || export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
}

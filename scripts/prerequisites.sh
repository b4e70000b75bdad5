# shellcheck shell=bash
# Sourced by ./penstock: finds the programs that a command needs, and installs those that are missing.

TOOLS=$CACHE/tools

# Columns: tool, title, conda-forge package, apt packages, lowest usable apt version, dnf packages.
# A tool is checked by its function has_TOOL, or else looked up on PATH.
PREREQUISITES='
java|JDK 25|openjdk=25|openjdk-25-jdk-headless|25|java-25-openjdk-devel
maven|Maven 3|maven=3.9 --no-deps|maven||maven
node|Node.js 26|nodejs=26|nodejs npm|26|
go|Go 1.27|go-nocgo>=1.26|golang-go|2:1.27~|
python|Python 3.15 with venv|python=3.15|python3-venv|3.15|
terraform|Terraform 1.14|terraform=1.15|||
pg_dump|pg_dump 18|postgresql=18|||
weed|SeaweedFS|seaweedfs=4.18|||
prometheus|Prometheus|prometheus=2.34|||
unzip|unzip|unzip|unzip||unzip
kcat|kcat||kcat||kcat
rabbitmq|RabbitMQ||rabbitmq-server||rabbitmq-server
mosquitto|Mosquitto and its clients|mosquitto=2.0|mosquitto mosquitto-clients||mosquitto
chromium|Chromium||chromium-headless-shell||chromium
shellcheck|shellcheck|shellcheck|shellcheck||ShellCheck
git|git|git|git||git
openssl|openssl|openssl|openssl||openssl
strace|strace|strace|strace||strace
busybox|BusyBox||busybox||busybox
kill|kill||procps||util-linux
mkfs.xfs|mkfs.xfs||xfsprogs||xfsprogs
nft|nft||nftables||nftables
ip|ip||iproute2||iproute
cc|a C compiler||gcc libc6-dev||gcc
'

is_root() { [ "$(id -u)" = 0 ]; }
on_path() { type -P "$1" >/dev/null; }

# The stack's PostgreSQL is built for Linux with glibc. $1: what is to run; $2: the architectures that it supports.
need_linux() {
  local system
  system="$(uname -s) $(uname -m)"
  if [[ $system == Linux* ]] && ! getconf GNU_LIBC_VERSION >/dev/null 2>&1; then system="$system without glibc"; fi
  [[ " $2 " == *" ${system#Linux } "* ]] ||
    die "$1 needs Linux with glibc on ${2// / or }, and this is $system. Use a virtual machine, a container or WSL 2."
}

# Whether the first version number that a command prints is at least $1. The other arguments are the command.
version_at_least() {
  local output
  output=$("${@:2}" 2>/dev/null) && [[ $output =~ [0-9]+(\.[0-9]+)* ]] &&
    printf '%s\n' "$1" "${BASH_REMATCH[0]}" | sort -C -V
}

# Sets JAVA_HOME.
has_java() {
  [ -z "${PENSTOCK_JAVA_OK:-}" ] || return 0
  local candidate javac
  javac=$(readlink -f -- "$(type -P javac)") || true
  for candidate in "${JAVA_HOME:-/none}" "${javac%/bin/javac}" "$TOOLS/conda-openjdk/lib/jvm" /usr/lib/jvm/* /opt/java/* /opt/jdk* \
    "${HOME:-/none}"/.sdkman/candidates/java/* "${HOME:-/none}"/.jdks/* /Library/Java/JavaVirtualMachines/*/Contents/Home; do
    if [ -n "$candidate" ] && [ -x "$candidate/bin/javac" ] && version_at_least 25 "$candidate/bin/java" --version; then
      export JAVA_HOME=$candidate PATH=$PATH:$candidate/bin PENSTOCK_JAVA_OK=1
      return 0
    fi
  done
  return 1
}

has_maven() { [ -x "$CACHE/apache-maven-$MAVEN_VERSION/bin/mvn" ] || on_path mvn; }
has_python() { version_at_least 3.15 python3 -V && python3 -c 'import ensurepip, venv' 2>/dev/null; }
has_pg_dump() { PATH=$TOOLS/conda-postgresql/bin:$PATH version_at_least 18 pg_dump --version; }
has_rabbitmq() { [ -x /usr/lib/rabbitmq/bin/rabbitmq-server ]; }
has_mosquitto() { on_path mosquitto_pub && PATH=$PATH:/usr/sbin:$TOOLS/conda-mosquitto/sbin on_path mosquitto; }
has_terraform() { CHECKPOINT_DISABLE=1 version_at_least 1.14 terraform version; }
has_node() { on_path npm && version_at_least 26 node -v; }

has_busybox() {
  local folder
  for folder in "$TOOLS"/busybox/{usr/,}bin; do
    if ! on_path busybox && [ -x "$folder/busybox" ]; then export PATH=$PATH:$folder; fi
  done
  on_path busybox
}

has_go() {
  local folder
  for folder in /usr/local/go/bin /usr/lib/go*/bin; do
    if ! on_path go && [ -x "$folder/go" ]; then export PATH=$folder:$PATH; fi
  done
  # Go 1.25 and later fetch the newer toolchain themselves, unless that is turned off.
  version_at_least 1.27 go version || { version_at_least 1.25 go version && [ "$(go env GOTOOLCHAIN)" = auto ]; }
}

# Sets CHROMIUM. The headless shell comes first, because it needs a third less processor time than the whole browser.
has_chromium() {
  local candidate
  for candidate in "${CHROMIUM:-}" chromium-headless-shell "$TOOLS/chromium/run" chromium chromium-browser google-chrome; do
    if candidate=$(type -P "$candidate"); then
      export CHROMIUM=$candidate
      return 0
    fi
  done
  return 1
}

has_tool() {
  if declare -F "has_$1" >/dev/null; then "has_$1"; else on_path "$1"; fi
}

# Prints a cell of PREREQUISITES. $1: the tool; $2: title, conda, apt, apt_version or dnf.
prerequisite() {
  local tool title conda apt apt_version dnf
  # shellcheck disable=SC2034 # read through ${!2}
  while IFS='|' read -r tool title conda apt apt_version dnf; do
    if [ "$tool" = "$1" ]; then printf '%s' "${!2}"; fi
  done <<<"$PREREQUISITES"
}

# Looks for a tool on the machine, then in the cache, whose folder it adds to PATH.
find_tool() {
  local home
  if has_tool "$1"; then return 0; fi
  home=$(conda_home "$(prerequisite "$1" conda)")
  [ -e "$home/.packages" ] && export PATH=$home/bin:$PATH && has_tool "$1"
}

conda_home() { printf '%s' "$TOOLS/conda-${1%%[=<>]*}"; }

conda_client() {
  type -P micromamba || type -P "${HOME:-/none}/.local/bin/micromamba" || type -P mamba || type -P conda
}

# Installs packages of conda-forge unless they are there. $1: the environment's folder; the rest are package specifications.
conda_install() {
  local home=$1 client
  shift
  [ "$(cat "$home/.packages" 2>/dev/null)" != "$*" ] || return 0
  client=$(conda_client) || die "micromamba, mamba or conda is needed to install $* from conda-forge."
  rm -rf "$home"
  CONDA_PKGS_DIRS=${CONDA_PKGS_DIRS:-$CACHE/conda-packages} step "Installing $1 from conda-forge into $home" \
    "$client" create -q -y -p "$home" --override-channels -c conda-forge "$@"
  printf '%s\n' "$*" >"$home/.packages"
}

# Installs packages of conda-forge into one environment and puts it on PATH. Arguments: package specifications.
conda_tool() {
  local home
  home=$(conda_home "$1")
  conda_install "$home" "$@"
  export PATH=$home/bin:$PATH
}

is_debian() { on_path apt-get && grep -qsx ID=debian /etc/os-release; }
apt_candidate() { LC_ALL=C apt-cache policy "$1" | sed -n 's/^ *Candidate: \([0-9]\)/\1/p'; }

# Prints the distribution's packages for a tool, or nothing if they are too old.
system_packages() {
  local packages lowest
  if on_path apt-get; then
    packages=$(prerequisite "$1" apt) lowest=$(prerequisite "$1" apt_version)
    if [ "$1" = chromium ] && ! is_debian; then packages=chromium; fi
    if [ -z "$lowest" ] || dpkg --compare-versions "$(apt_candidate "${packages%% *}")" ge "$lowest"; then printf '%s' "$packages"; fi
  elif on_path dnf; then
    prerequisite "$1" dnf
  fi
}

# Prints the command that installs packages of the distribution. $1: "sudo " or nothing; $2: the packages.
system_command() {
  if on_path apt-get; then echo "$1apt-get update && $1apt-get install -y $2"; else echo "$1dnf install -y $2"; fi
}

# Unpacks packages of apt, and the libraries that the machine lacks, without root. $1: the folder; the rest are the packages.
unpack_packages() {
  local home=$1 package
  shift
  local apt=(apt-get -q -y -o "Dir::State::Lists=$home/apt/lists" -o "Dir::Cache=$home/apt" -o Debug::NoLocking=1)
  mkdir -p "$home"/apt/{lists,archives}/partial && "${apt[@]}" update &&
    "${apt[@]}" install --download-only --reinstall --no-install-recommends "$@" ||
    return 1
  for package in "$home"/apt/archives/*.deb; do dpkg -x "$package" "$home" || return 1; done
  dpkg-deb --field "$home/apt/archives/$1"_*.deb >"$home/control" && rm -r "$home/apt"
}

# conda-forge has neither BusyBox nor Chromium.
unpack_busybox() { unpack_packages "$TOOLS/busybox" busybox; }

unpack_chromium() {
  local home=$TOOLS/chromium
  unpack_packages "$home" chromium-headless-shell chromium-common fonts-liberation || return 1
  echo '<fontconfig><include ignore_missing="yes">/etc/fonts/fonts.conf</include><dir prefix="relative">usr/share/fonts</dir>
    <cachedir prefix="xdg">fontconfig</cachedir></fontconfig>' >"$home/fonts.conf"
  cat >"$home/run" <<'LAUNCHER'
#!/bin/sh
home=${0%/*} lib=lib/$(uname -m)-linux-gnu
export LD_LIBRARY_PATH="$home/usr/$lib:$home/usr/$lib/pulseaudio:$home/$lib" FONTCONFIG_FILE="$home/fonts.conf"
exec "$home/usr/lib/chromium/chromium-headless-shell" "$@"
LAUNCHER
  chmod +x "$home/run"
}

# Prints how a missing tool gets installed. The last three ways need the user.
installation_way() {
  local conda packages
  conda=$(prerequisite "$1" conda) packages=$(system_packages "$1")
  # A toolchain goes into the cache even for root, so that the machine's own version stays.
  if [ -n "$(prerequisite "$1" apt_version)" ] && conda_client >/dev/null; then echo conda
  elif [ -n "$packages" ] && is_root; then echo system
  elif [ -n "$conda" ] && conda_client >/dev/null; then echo conda
  elif [ "$1" = chromium ] && is_debian; then echo unpack
  elif [ "$1" = busybox ] && on_path apt-get; then echo unpack
  elif [ -n "$packages" ]; then echo sudo
  elif [ -n "$conda" ]; then echo micromamba
  else echo manual
  fi
}

# Exits with one command for the user if any of these missing tools cannot be installed from here.
stop_unless_installable() {
  local tool packages='' manual='' remedy=''
  for tool in "$@"; do
    [ "$(installation_way "$tool")" != micromamba ] || remedy='bash <(curl -fsSL https://micro.mamba.pm/install.sh) && '
  done
  for tool in "$@"; do
    case $(installation_way "$tool") in
      sudo) [[ -n $remedy && -n $(prerequisite "$tool" conda) ]] || packages+=" $(system_packages "$tool")" ;;
      manual) manual+=", $(prerequisite "$tool" title)" ;;
    esac
  done
  [ -z "$packages" ] || remedy="$(system_command 'sudo ' "${packages# }") && $remedy"
  [ -z "$manual" ] || die "install${manual#,} with this system's package manager, then run:"$'\n'"  $remedy$INVOCATION"
  [ -z "$remedy" ] || die "this command installs all of it and continues:"$'\n'"  $remedy$INVOCATION"
}

# Makes tools available. It checks all of them before it installs any.
require() {
  local tool seen='' missing=() titles='' packages='' specification
  for tool in "$@"; do
    [[ "$seen " != *" $tool "* ]] || continue
    seen+=" $tool"
    if ! find_tool "$tool"; then
      missing+=("$tool")
      titles+=", $(prerequisite "$tool" title)"
    fi
  done
  [ -n "$titles" ] || return 0
  say "Missing or too old:${titles#,}."
  stop_unless_installable "${missing[@]}"
  for tool in "${missing[@]}"; do
    case $(installation_way "$tool") in
      system) packages+=" $(system_packages "$tool")" ;;
      unpack) step "Unpacking $(prerequisite "$tool" title) into $TOOLS/$tool" "unpack_$tool" ;;
      conda)
        read -ra specification <<<"$(prerequisite "$tool" conda)"
        conda_install "$(conda_home "${specification[0]}")" "${specification[@]}"
        ;;
    esac
  done
  [ -z "$packages" ] || DEBIAN_FRONTEND=noninteractive step "Installing$packages" sh -c "$(system_command '' "$packages")"
  hash -r
  for tool in "${missing[@]}"; do
    find_tool "$tool" || die "$(prerequisite "$tool" title) was installed, but it does not run or an older one precedes it on PATH."
  done
}

# Prints the tools that a suite needs.
suite_tools() {
  case $1 in
    lint) echo java maven node go python git shellcheck ;;
    console-lint | console-unit | manual) echo node ;;
    console-browser | manual-browser) echo node chromium ;;
    provider | provider-core) echo go terraform ;;
    build) echo java maven node ;;
    *) echo java maven node go kill openssl ;;
  esac
  case $1 in
    unit-services) echo git ;;
    journey) echo chromium terraform ;;
    services) echo mosquitto ;;
    acceptance | terraform) echo terraform ;;
    wire) echo weed mosquitto && fault_tools ;;
    faults | chaos) fault_tools ;;
    operator) echo cc ;;
    upgrade) echo git && fault_tools ;;
    connectors) echo kcat rabbitmq ;;
    e2e | shots) echo chromium python git kcat mosquitto terraform ;;
    applications) echo chromium python ;;
    snippets) echo chromium python terraform prometheus unzip ;;
    recovery) echo chromium python pg_dump ;;
    regions) echo chromium python git terraform ;;
    workers | containers* | deploy*) echo chromium python git ;;
  esac
}

# Only root runs the tests that make disks and networks.
fault_tools() {
  echo strace openssl
  if is_root; then echo mkfs.xfs nft ip cc; fi
}

# Prints the tools of a suite that are missing and that only the user can install.
blocking_tools() {
  local tool
  for tool in $(suite_tools "$1"); do
    if ! find_tool "$tool" && [[ $(installation_way "$tool") =~ sudo|micromamba|manual ]]; then echo "$tool"; fi
  done | sort -u
}

# Prints those of the suites that can run here, and records the others as left out. Exits if none can run.
runnable_suites() {
  local suite tool tools titles runnable='' blocking=''
  for suite in "$@"; do
    case $suite in
      console-* | manual* | provider*) ;;
      unit-services | accounts-core | generated | services) need_linux "the suite $suite" x86_64 ;;
      *) need_linux "the suite $suite" "x86_64 aarch64" ;;
    esac
    tools=$(blocking_tools "$suite") titles=''
    for tool in $tools; do titles+=", $(prerequisite "$tool" title)"; done
    if [[ $suite =~ ^(chaos|upgrade|deploy|containers(:.*)?)$ ]] && ! is_root; then
      left_out "$suite needs root"
    elif [ -n "$tools" ]; then
      blocking+=" $tools"
      left_out "$suite needs${titles#,}"
    else
      runnable+=" $suite"
    fi
  done
  # shellcheck disable=SC2046,SC2086 # a list of tools
  (stop_unless_installable $(printf '%s\n' $blocking | sort -u)) || true
  [ -n "$runnable" ] || die "none of the suites can run here: $*."
  echo "${runnable# }"
}

# Installs what suites need before any of them starts: two package managers must not run side by side.
prepare_suites() {
  local suite tools=''
  for suite in "$@"; do tools+=" $(suite_tools "$suite" | tr '\n' ' ')"; done
  need_space "$TEST_MIB"
  # shellcheck disable=SC2086 # a list of tools
  require $tools
  [[ $tools != *" maven "* ]] || need_maven
  [[ $tools != *" kill "* ]] || install_go_tools
  [[ $tools != *" node "* ]] || { install_console_packages && build_console; }
  [[ $tools != *" chromium "* ]] || install_browser_driver
  [[ $tools != *" python "* ]] || install_clients
  for suite in "$@"; do
    case $suite in
      connectors | shots) install_kafka ;;
      e2e) install_kafka; install_nsc ;;
      manual*) install_manual_packages ;;
      snippets) install_nsc ;;
      services) install_stripe_mock ;;
      lint) install_staticcheck; install_actionlint ;;
      provider) install_staticcheck ;;
      terraform)
        install_staticcheck
        install_old_terraform
        ;;
    esac
  done
}

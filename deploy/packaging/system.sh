# shellcheck shell=bash
# Sourced by package.sh: the base of the images when none is given, made of this machine's C library and a few tools.

SYSTEM_TOOLS="cat cp env ls mkdir mv readlink rm sleep"

# Prints the shared libraries that these files load, with the loader.
libraries_of() { ldd "$@" | sed -n 's|^\t\(.* => \)\{0,1\}\(/.*\) (0x[0-9a-f]*)$|\2|p' | LC_ALL=C sort -u; }

# Prints the files of this machine that the images need, except the shell.
system_files() {
  local tool tools=() libc file
  for tool in $SYSTEM_TOOLS; do tools+=("$(PATH=/usr/bin:/bin type -P "$tool")"); done
  printf '%s\n' "${tools[@]}"
  LD_LIBRARY_PATH=$STAGE/runtime/lib:$STAGE/runtime/lib/server libraries_of /bin/sh "${tools[@]}" "$STAGE"/runtime/bin/java \
    "$STAGE"/runtime/lib/*.so "$STAGE"/runtime/lib/server/*.so "$SERVER_DIST"/lib/native/*.so | grep -vF "$STAGE/"
  # Loaded at run time or by libraries in jars, so ldd does not show them.
  libc=$(libraries_of /bin/sh | grep '/libc\.so')
  for file in "${libc%/*}"/lib{gcc_s.so.1,stdc++.so.6,resolv.so.2,util.so.1,nss_dns.so.2,nss_files.so.2} /usr/lib/locale/C.utf8; do
    [ ! -e "$file" ] || find -L "$file" -type f
  done
}

# Prints the Debian packages that hold the files on standard input, if this machine has dpkg.
debian_packages_of() {
  local file
  command -v dpkg-query >/dev/null || return 0
  # dpkg knows a file under /usr or outside it, whichever its package says.
  while IFS= read -r file; do
    file=$(readlink -f -- "$file")
    printf '%s\n' "$file" "${file#/usr}"
  done | { xargs -d '\n' dpkg-query --search 2>/dev/null || true; } | sed -n 's/^\([a-z0-9][a-z0-9.+-]*\)[:,].*/\1/p' | sort -u
}

make_system() {
  local file
  while IFS= read -r file; do install -D "$file" "$1$file"; done < <(system_files)
  install -D /bin/sh "$1/bin/sh"
  mkdir -p "$1/etc"
  printf 'root:x:0:0:root:/:/bin/sh\npenstock:x:10001:10001:Penstock:/tmp:/bin/sh\n' >"$1/etc/passwd"
  printf 'root:x:0:\npenstock:x:10001:\n' >"$1/etc/group"
  printf 'passwd: files\ngroup: files\nhosts: files dns\n' >"$1/etc/nsswitch.conf"
  cp /etc/os-release "$1/etc"
  describe_packages "$1" "$(base_packages)"
}

# Writes the status and the copyright of the Debian packages $2 below the root $1. Scanners read status.d, as in distroless images.
describe_packages() {
  local package file
  mkdir -p "$1/var/lib/dpkg/status.d"
  for package in $2; do
    dpkg-query --status "$package" >"$1/var/lib/dpkg/status.d/$package"
    file=/usr/share/doc/$package/copyright
    [ ! -e "$file" ] || install -D -m 644 "$file" "$1$file"
  done
}

base_packages() { { echo /bin/sh; system_files; } | debian_packages_of; }

stage_system() { cached system "$(system_files | xargs -d '\n' cksum /bin/sh)" make_system; }

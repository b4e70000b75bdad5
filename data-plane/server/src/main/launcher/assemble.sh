#!/bin/sh
# Puts the distribution together: one jar of all, native libraries, the launcher, and AOT caches from training runs.
#
#   assemble.sh TARGET JAR JAVA_HOME
#
# PENSTOCK_AOT=off leaves the caches out; the server then only starts more slowly.
set -eu
target=$1 jar=$2 java_home=$3
here=$(cd "$(dirname "$0")" && pwd)
dist=$target/dist
lib=$dist/lib
mkdir -p "$lib/native"
printf '%s\n' "$java_home" >"$lib/java-home"

# Maven leaves jars of earlier versions here, and their classes would win in the merge.
for library in "$target"/libraries/*.jar; do
    grep -qF "libraries/${library##*/}" "$target/libraries.txt" || rm "$library"
done
jars="$target/$jar $(ls "$target"/libraries/*.jar | LC_ALL=C sort)"
jvm_flags=$(sed -e 's/#.*//' "$here/jvm-flags" | tr '\n' ' ')
# The JVM does not notice that a jar has changed under its cache: the names of both have to.
hash=$( (sha256sum $jars | cut -d' ' -f1 && cat "$lib/java-home" "$java_home/release" "$here"/* && echo "$dist") |
    sha256sum | cut -c1-16)
name=penstock-$hash

if [ ! -e "$lib/$name.jar" ]; then
    "$java_home/bin/java" -XX:TieredStopAtLevel=1 "$here/MergeJars.java" "$lib/$name.jar.new" "$lib/native" $jars
    mv "$lib/$name.jar.new" "$lib/$name.jar"
fi
sed -e "s|@NAME@|$name|g" -e "s|@JVM_FLAGS@|$jvm_flags|" -e "/^@MEMORY@\$/r $here/memory.sh" -e '/^@MEMORY@$/d' \
    "$here/launcher.sh" >"$dist/nats-server.new"
chmod +x "$dist/nats-server.new"
mv "$dist/nats-server.new" "$dist/nats-server"

mkdir -p "$lib/training"
rm -f "$lib"/training/*.java
cp "$here/Training.java" "$lib/training"
sed -e "s|@NAME@|$name|g" "$here/train-caches.sh" >"$dist/train-caches.new"
chmod +x "$dist/train-caches.new"
mv "$dist/train-caches.new" "$dist/train-caches"

# A missing cache does not fail the build: the script says so, and ./penstock runs it again.
JAVA_HOME=$java_home "$dist/train-caches" || true
# A server that runs keeps the files it has open; new ones start from the new.
for old in "$lib"/*.jar "$lib"/*.aot; do
    case $old in
        "$lib/$name".*) ;;
        *) rm -f "$old" ;;
    esac
done

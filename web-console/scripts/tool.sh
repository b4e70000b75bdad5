#!/bin/sh
# Runs a program of node_modules/.bin, such as eslint, with a larger heap and less inlining. Both save processor time
# in a short run.
tool=$(dirname -- "$0")/../node_modules/.bin/$1
shift
exec node --min-semi-space-size=64 --max-semi-space-size=64 --initial-old-space-size=1024 --no-turbo-inlining "$tool" "$@"

#!/bin/sh
# Starts the PostgreSQL client program that this file is named after, with the libraries that were packed for it.
LD_LIBRARY_PATH="${0%/*}/../lib" exec "${0%/*}/../libexec/${0##*/}" "$@"

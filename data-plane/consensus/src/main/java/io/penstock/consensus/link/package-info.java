/**
 * One connection between each pair of nodes. One thread reads all links. A sender writes to the socket itself, and
 * leaves to that thread what does not fit, or everything with TLS. Frames carry a CRC32C and a channel: {@code raft},
 * files, or any other name given to {@code serve}.
 *
 * <p>The greeting proves cluster, node name and shared secret in both directions. Its first byte is always 1. Two bytes
 * after the proof give the lowest and highest version, and the link uses the highest that both support. A greeting
 * without them means version 1.
 *
 * <p>Frames above 256 KiB are sent in fragments: BEGIN (10) with kind and length, then FRAGMENT (11).
 * Heartbeats, votes, Raft's answers and pings overtake entries, so they wait for less than 512 KiB plus the socket's
 * buffers. On version 1 they cannot overtake the frame being sent.
 */
package io.penstock.consensus.link;

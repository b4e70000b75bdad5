/** The Raft engine of a node: opens groups and wires them to the journal and the peer links. It is SOFAJRaft underneath, which nothing outside this package and its subpackages sees. */
package io.penstock.consensus.raft;

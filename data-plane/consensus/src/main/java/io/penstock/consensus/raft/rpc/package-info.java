/** SOFAJRaft's requests and responses over the peer links. */
package io.penstock.consensus.raft.rpc;

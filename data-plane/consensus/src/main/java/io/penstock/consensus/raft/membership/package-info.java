/** The members of a group, and how node names map to SOFAJRaft's peer ids. */
package io.penstock.consensus.raft.membership;

/** The rules for standing for election and the leader's lease. Time and randomness are arguments; nothing here does I/O. */
package io.penstock.consensus.raft.election;

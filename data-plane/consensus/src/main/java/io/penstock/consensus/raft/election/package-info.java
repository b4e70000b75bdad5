/**
 * The rules for standing for election and the leader's lease. Time and randomness are arguments; nothing here does I/O.
 *
 * <p>A replica that refuses a candidate with a shorter log must still hold a pre-vote before it stands, because the
 * others may have elected that candidate. A new process does not know whom its predecessor acknowledged, so it neither
 * asks for nor grants a pre-vote in its first election timeout.
 */
package io.penstock.consensus.raft.election;

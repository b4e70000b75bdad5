/** What Raft keeps on disk: log entries and votes in the journal, checkpoint marks, and the table of groups. */
package io.penstock.consensus.raft.log;

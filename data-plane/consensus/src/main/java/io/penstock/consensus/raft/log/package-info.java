/**
 * What Raft keeps on disk: log entries and votes in the journal, checkpoint marks, and the table of groups.
 *
 * <p>Journal groups 0 to 63 are solo logs, and those from 1,000 are Raft groups. In the folder {@code raft},
 * {@code groups} is the table of groups, {@code N.mark} has the index, term and members of a group's last checkpoint,
 * and {@code N.vote} has two preallocated slots for votes while the disk is full. A damaged file is replaced by its
 * copy; if both are damaged, the node does not start.
 */
package io.penstock.consensus.raft.log;

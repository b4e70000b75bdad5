/** One running Raft group: starts its SOFAJRaft node, carries out elections and applies committed entries on the group's loop. */
package io.penstock.consensus.raft.group;

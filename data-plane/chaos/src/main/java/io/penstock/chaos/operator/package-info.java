/**
 * An operator's mistakes on a cluster of loopback processes, and the runbook that repairs them.
 *
 * <p>The seed chooses the mistakes and their victims, SIGTERM or SIGKILL for most stops, one or two loops, encryption,
 * and a folder or {@code TestingS3} as the archive. Any 19 consecutive seeds draw every mistake. There are ten streams:
 * two with one replica on each node, two with two replicas and two with three. One of each pair is archived after 1 s,
 * and all have a {@code max_age} of two hours. A writer publishes ten messages a second through each running node,
 * clones and removed nodes too, and records every acknowledgement.
 */
package io.penstock.chaos.operator;

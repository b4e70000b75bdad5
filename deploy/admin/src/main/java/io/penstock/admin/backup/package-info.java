/**
 * The commands that back up and restore a whole installation.
 *
 * <p>A restore loads each database in one transaction, and records its stage in the database's comment. It sets
 * {@code backup_state.restoring} before account-service starts. While that is set, accounts are signed with only their
 * management key and without limits or tags ({@code RestoreClaims}), and the control plane and billing get no
 * credentials. So no client takes a stream's name, and streams come back that an account's limits, restriction or
 * regions would now refuse. A restored stream has a new creation time, which the restore writes into the notes on
 * deleted streams.
 */
package io.penstock.admin.backup;

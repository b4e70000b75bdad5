/**
 * Accounts and their claims. A suspended account's claims keep only the management key. For a deleted one, claims
 * without keys are pushed and then removed, which needs {@code allow_delete} on the nodes; its id and public key are
 * never used again.
 *
 * <p>{@code revocation_event} is append-only, and a key's latest entry counts. Nodes refuse JWTs issued up to and
 * including the second of a revocation, so a later JWT of that key is dated at least one second later. An entry leaves
 * the claims an hour after the key's last known JWT has expired. Entries for unknown keys and for {@code *} stay, and
 * so do users' entries while the account has a tenant-held key.
 *
 * <p>Every entry is also synced to {@code revocations.log}, and at start the two copies are merged. A restored entry is left out
 * if a later one supersedes it, because replicas merge their files in any order.
 */
package io.penstock.accountservice.account;

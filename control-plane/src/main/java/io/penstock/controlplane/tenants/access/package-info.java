/**
 * Members, roles, invitations and API tokens. Role changes lock the organisation's row, so two of them cannot together
 * remove the last owner. A loss of rights revokes the invitations that would undo it, and the sender is checked again
 * when one is accepted.
 *
 * <p>A token is {@code pst_<pat|sat>_<32 base62 characters>_<CRC-32 in 6 base62 characters>}, with 190 random bits. The
 * checksum refuses a typo without a look-up. The database has its SHA-256 and its first 12 characters.
 */
package io.penstock.controlplane.tenants.access;

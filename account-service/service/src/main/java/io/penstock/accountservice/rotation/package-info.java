/**
 * Changes the wrapping key and the operator's signing key while the service runs. Each step may be repeated.
 *
 * <p>A rotation first rewraps the operator's data key, once every replica prefers the new wrapping key, and under a
 * lock that the creation of accounts shares. So no data key is written under the old key behind the scan. A release
 * without the table {@code replica} is not seen by the checks of the key store. Upgrade every process before a move or
 * a rotation.
 *
 * <p>The operator's signing key number n (1 to 3) is at version n, n + 3, n + 6 and so on. The store alone therefore
 * gives the current three, which a start with a lost or older database needs. {@code account.signed_by} and
 * {@code operator.previous_signing_key} are the state of a rotation. Device records are signed after the accounts, and
 * the old key is retired only when every region has confirmed them.
 */
package io.penstock.accountservice.rotation;

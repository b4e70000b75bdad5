/**
 * The order in which logins are checked.
 *
 * <p>A login queues under the account that its unverified JWT names. While more than 64 of an account wait, its newest
 * goes first, because the oldest clients have probably timed out.
 */
package io.penstock.broker.auth.login;

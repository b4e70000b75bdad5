/**
 * Stores and loads account JWTs. A full resolver syncs a JWT before it answers. The later {@code iat} wins, and within
 * one second the later arrival.
 *
 * <p>Accounts are loaded when a user first needs them, with the accounts they import from. A full resolver that lacks
 * the system account's JWT starts all the same: users signed by the system account's identity key may connect and push
 * it. {@code AccessControl.account(name)} loads an account without a user. The server does so at start for every
 * account that has streams, so that they store imported messages before anybody logs in. A push loads an account that
 * has a management key.
 *
 * <p>A device record's signature is verified when it arrives, and its issuer at each use. A damaged record refuses its
 * device. A new record checks only that device's connections again. Nodes and account-service each drop a record at the
 * second midnight (UTC) after its credential has expired.
 */
package io.penstock.broker.resolver;

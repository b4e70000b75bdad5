/**
 * The bound on one user's connections in a cluster. Dead connections must not lock a user out, so a login at the bound first
 * holds a {@link io.penstock.broker.userbound.RollCall}.
 */
package io.penstock.broker.userbound;

/** An organisation's OpenID Connect provider, which Keycloak brokers, and what the organisation requires of sessions. */
package io.penstock.controlplane.people.sso;

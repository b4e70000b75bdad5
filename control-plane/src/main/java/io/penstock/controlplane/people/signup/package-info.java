/**
 * Sign-up and password reset, which answer the same for known and unknown addresses. With {@code sign_in: true} the
 * confirmation also opens a session, through Keycloak's password grant. That needs "Direct access grants" on the client
 * {@code penstock-console}; without it the person types the password again and the control plane logs a warning.
 *
 * <p>Sign-ups are counted in the database by mailbox and by network (IPv4 /24, IPv6 /48), for 24 hours from the first.
 * Above either limit the answer is 429. Case, {@code +tag} and Gmail's dots do not make another mailbox. Signing in and
 * joining by invitation are not counted.
 */
package io.penstock.controlplane.people.signup;

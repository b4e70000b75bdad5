/**
 * Users, devices and their credentials. An issuance is recorded before account-service is asked, so a failed one stays
 * visible and can be repeated. A revocation cannot be lifted while that would make a JWT of the key valid again.
 * Disabling a user revokes its keys, and enabling lifts that. A rotation revokes the earlier JWTs after
 * {@code overlap}, through a {@code due_task}.
 *
 * <p>A device's topic filters are tags of its user. One signing-key group, {@code mqtt-devices}, turns the tags into
 * permissions, so the account's JWT does not grow with its devices. These are the only tags that keep their case when
 * signed. If a tenant changes its allow lists, the next device gets a new group; added denies and limits apply to all
 * devices.
 */
package io.penstock.controlplane.provisioning.credential;

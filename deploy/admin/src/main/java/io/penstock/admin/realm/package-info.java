/** Creates Penstock's Keycloak realm, or brings an existing one to this release's state, through Keycloak's admin API. */
package io.penstock.admin.realm;

/** Rules for the user JWTs that tenants sign with their own keys. */
package io.penstock.broker.auth.tenant;

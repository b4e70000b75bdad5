/** Signing-key groups as they are stored, and their permission templates. */
package io.penstock.controlplane.tenants.group;

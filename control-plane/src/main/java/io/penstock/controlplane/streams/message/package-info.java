/** Searches, exports, tails and publishes a tenant's messages, within bounds for each organisation. */
package io.penstock.controlplane.streams.message;

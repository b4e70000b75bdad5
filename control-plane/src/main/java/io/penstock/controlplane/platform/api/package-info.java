/** Annotations from which openapi.json is generated. They have no effect in the running service. */
package io.penstock.controlplane.platform.api;

/** Connections to the origin and the target, and their JetStream API. */
package io.penstock.movein.server;

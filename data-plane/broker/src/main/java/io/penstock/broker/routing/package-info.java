/** Finds the subscriptions of a message in its account and hands it to clients, handlers and remote servers. */
package io.penstock.broker.routing;

/** A leaf link between a hub and an edge under faults, with a real nats-server at one end. */
package io.penstock.chaos.edge;

/** Wires JetStream on a node: journal, stores, loops and groups. */
package io.penstock.jetstream.node;

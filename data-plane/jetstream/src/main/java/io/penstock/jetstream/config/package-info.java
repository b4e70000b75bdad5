/** Options of a node, and the rules for configurations of streams and consumers. Pure. */
package io.penstock.jetstream.config;

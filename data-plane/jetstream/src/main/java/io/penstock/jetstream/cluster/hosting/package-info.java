/** The placement groups of this node: which loop runs each, and what they hold. */
package io.penstock.jetstream.cluster.hosting;

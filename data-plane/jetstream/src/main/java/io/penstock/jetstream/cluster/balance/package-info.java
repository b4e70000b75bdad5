/** The balancer: decides which replicas, streams and leaders move, and how many at once. */
package io.penstock.jetstream.cluster.balance;

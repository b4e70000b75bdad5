/** Typed requests between nodes, sent as JSON over the peer link. */
package io.penstock.jetstream.cluster.rpc;

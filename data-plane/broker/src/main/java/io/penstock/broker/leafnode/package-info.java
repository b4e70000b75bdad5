/** Leaf links in both roles: dialling, handshakes, interest, messages and liveness. */
package io.penstock.broker.leafnode;

/** Gateways to other regions: dialling, handshake, gossip, interest and messages. */
package io.penstock.broker.gateway;

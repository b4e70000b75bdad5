/** Routes to the other nodes of a cluster: dialling, handshake, interest and messages. */
package io.penstock.broker.cluster;

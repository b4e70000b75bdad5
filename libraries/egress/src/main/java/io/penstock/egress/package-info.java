/** Code for outgoing connections, shared by the control plane and the connector worker. */
package io.penstock.egress;

/** An account's connections, traffic, refusals and permissions, as all nodes of the broker report them. */
package io.penstock.controlplane.activity.connection;

/**
 * What the control plane asks all nodes about one account: its connections, traffic, recent refusals and the effect of
 * its permissions. Only management connections can ask.
 */
package io.penstock.broker.management;

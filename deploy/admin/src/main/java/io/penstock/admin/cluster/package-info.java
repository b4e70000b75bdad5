/** The commands for the balancer and for draining nodes. */
package io.penstock.admin.cluster;

/** Dead letters of consumers: setting them up, and finding, redriving and discarding them. */
package io.penstock.controlplane.delivery.deadletter;

/**
 * Alert rules on findings and thresholds, the alerts that they raise, and the delivery of notices by mail and webhook.
 *
 * <p>Rules run in the transaction of the advisor's check and write their notices there, so restarts and several control
 * planes neither lose nor repeat one. A crash after a receiver's answer repeats the attempt under the same id.
 *
 * <p>Replicas of two releases share the rows. A replica skips findings of a kind that it does not know, and leaves
 * their alerts as they are.
 */
package io.penstock.controlplane.monitoring.alert;

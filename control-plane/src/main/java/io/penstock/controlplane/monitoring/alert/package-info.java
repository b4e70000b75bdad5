/** Alert rules on findings and thresholds, the alerts that they raise, and the delivery of notices by mail and webhook. */
package io.penstock.controlplane.monitoring.alert;

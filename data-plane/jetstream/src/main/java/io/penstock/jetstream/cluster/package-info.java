/** The controller that keeps groups and replicas as the metadata wants them, and the cluster's reports. */
package io.penstock.jetstream.cluster;

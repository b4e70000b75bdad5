/** Background work that brings the broker to each account's desired state and releases holds on the pool. */
package io.penstock.controlplane.provisioning.reconcile;

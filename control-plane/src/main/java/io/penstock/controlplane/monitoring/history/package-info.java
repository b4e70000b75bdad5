/** Samples every account at intervals, keeps 30 days of rollups, and serves them as charts' data and as OpenMetrics. */
package io.penstock.controlplane.monitoring.history;

/**
 * Samples every account at intervals, keeps 30 days of rollups, and serves them as charts' data and as OpenMetrics.
 *
 * <p>{@code sample_task} has a row for each account. A worker leases the one that has been due longest, for 30 s, or
 * two minutes if it is large. The transaction that stores the sample also ends the lease, and writes nothing if the
 * lease was lost, so several control planes can run. Messages that reach an idle account without a client, as from a
 * mirror or schedule, show at its next sample.
 *
 * <p>A sample covers the time since the one before. That time is a gap when the sample is later than twice its wait
 * plus 30 s. A sample that only waited behind others may be 15 minutes later still, so a backlog makes history coarser
 * and leaves no gap. A rate is also a gap when its counter may have started again.
 *
 * <p>Each sample is added to the minute, the ten minutes and the hour that it covers, weighted by time. A row of
 * {@code history_bucket} has the mean, the peak and the known seconds of every metric of a series. A long span takes at
 * most three rows of a resolution, because one row can stand for several equal steps ({@code repeats}).
 */
package io.penstock.controlplane.monitoring.history;

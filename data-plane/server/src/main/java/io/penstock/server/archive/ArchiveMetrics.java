package io.penstock.server.archive;

import io.penstock.jetstream.archive.ArchiverFigures;
import io.penstock.server.metrics.Scrape;
import io.penstock.storage.archive.CountedObjects;
import io.penstock.storage.archive.ObjectArchive;
import java.util.Locale;

/** The metrics of a node that has an archive. */
public final class ArchiveMetrics {
    private ArchiveMetrics() {}

    public static void write(Scrape scrape, ObjectArchive archive, ArchiverFigures jobs) {
        if (archive == null) {
            return;
        }
        CountedObjects objects = archive.objects().counts();
        for (CountedObjects.Operation operation : CountedObjects.Operation.values()) {
            String[] labels = {"operation", operation.name().toLowerCase(Locale.ROOT)};
            scrape.counter(
                    "penstock_archive_requests",
                    "Finished requests to the object store.",
                    objects.requests(operation),
                    labels);
            scrape.counter(
                    "penstock_archive_request_failures",
                    "Failed requests to the object store.",
                    objects.failures(operation),
                    labels);
        }
        scrape.gauge(
                "penstock_archive_requests_running", "Requests that wait for the object store.", objects.running());
        scrape.counter("penstock_archive_uploaded_bytes", "Bytes of verified uploads.", jobs.uploadedBytes());
        scrape.counter("penstock_archive_rewrites", "Rewritten objects.", jobs.rewrites());
        scrape.counter("penstock_archive_deleted_objects", "Deleted objects.", jobs.deletedObjects());
        scrape.counter(
                "penstock_archive_kept_versions",
                "Deleted objects that the bucket keeps as old versions.",
                objects.keptVersions());
        scrape.counter(
                "penstock_archive_job_failures", "Failed probes, uploads, rewrites and sweeps.", jobs.failures());
        scrape.gauge(
                "penstock_archive_failing_streams", "Streams whose latest archive job failed.", jobs.failingStreams());
        scrape.gauge(
                "penstock_archive_oldest_erase_seconds",
                "Longest wait of an erased message for its object's rewrite.",
                jobs.oldestEraseSeconds());
        scrape.gauge(
                "penstock_archive_missing_objects",
                "Objects that the last sweeps did not find.",
                jobs.missingObjects());
        scrape.gauge("penstock_archive_refused", "Whether the node refuses its archive.", jobs.refused() ? 1 : 0);
        ObjectArchive.Figures figures = archive.figures();
        scrape.counter("penstock_archive_read_failures", "Failed reads of archived messages.", figures.readFailures());
        scrape.gauge("penstock_archive_cache_bytes", "Heap that holds archived messages.", figures.cacheBytes());
        scrape.gauge(
                "penstock_archive_cache_budget_bytes", "Heap that may hold archived messages.", figures.cacheBudget());
    }
}

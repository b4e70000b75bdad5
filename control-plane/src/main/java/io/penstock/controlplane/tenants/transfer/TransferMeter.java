package io.penstock.controlplane.tenants.transfer;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.support.problem.ProblemException;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import org.jboss.logging.Logger;

/**
 * Counts each account's transfers in this process, and reports them to billing as a node does. Counters are cumulative, so a lost or
 * repeated report changes no total. What a killed process had not reported is free. Thread-safe.
 */
@Singleton
public class TransferMeter {
    private static final Logger LOG = Logger.getLogger(TransferMeter.class);
    private static final int ACCOUNTS_PER_REPORT = 500;
    private static final long FORGET_AFTER_MILLIS = Duration.ofDays(1).toMillis();
    private static final List<String> UNUSED_FIELDS =
            List.of("in_msgs", "out_msgs", "storage_byte_seconds", "connections");

    /** The body that bytes belong to. */
    enum Body {
        REQUEST,
        ANSWER
    }

    private static final class Counter {
        final long since = System.currentTimeMillis();
        final Debt uploads = new Debt();
        final Debt downloads = new Debt();
        final Debt calls = new Debt();

        /** All bytes, with the two kinds below. */
        long bytes;

        long ingress;
        long egress;
        long reported;

        /** The last report that had this account. Accounts take turns when not all fit into one. */
        long reportedIn;

        /** When the bytes that are not reported began, or else when the last ones were counted. */
        long from = since;
    }

    private final Billing billing;
    private final Ids ids;
    private final String boot = "control-plane-" + UUID.randomUUID();
    private final ReentrantLock reporting = new ReentrantLock();

    /** By public key; guarded by this. */
    private final Map<String, Counter> counters = new HashMap<>();

    private long sequence;

    TransferMeter(Billing billing, Ids ids) {
        this.billing = billing;
        this.ids = ids;
    }

    /** Counts bytes, and returns the nanoseconds until the account may go on in this direction. */
    long countBytes(TransferTerms terms, boolean upload, Body body, long bytes) {
        return count(terms, upload, body, bytes, 0);
    }

    /** As {@link #countBytes}, for calls. */
    long countCalls(TransferTerms terms, boolean upload, int calls) {
        return count(terms, upload, Body.REQUEST, 0, calls);
    }

    private synchronized long count(TransferTerms terms, boolean upload, Body body, long bytes, int calls) {
        if (terms.publicKey() == null) {
            return 0;
        }
        Counter counter = counters.computeIfAbsent(terms.publicKey(), _ -> new Counter());
        if (counter.bytes == counter.reported) {
            counter.from = System.currentTimeMillis();
        }
        counter.bytes += bytes;
        if (terms.asClient()) {
            switch (body) {
                case REQUEST -> counter.ingress += bytes;
                case ANSWER -> counter.egress += bytes;
            }
        }
        long now = System.nanoTime();
        return upload
                ? Math.max(
                        counter.uploads.add(bytes, terms.bytesPerSecond(), now),
                        counter.calls.add(calls, terms.callsPerSecond(), now))
                : counter.downloads.add(bytes, terms.bytesPerSecond(), now);
    }

    /** Counts stay in memory while billing is away. */
    @Scheduled(every = "5s", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    public void report() {
        reporting.lock();
        try {
            boolean more = billing.configured();
            while (more) {
                more = reportSome();
            }
        } catch (ProblemException away) {
            LOG.debugf("transfers were not reported: %s", away.getMessage());
        } finally {
            forgetIdle();
            reporting.unlock();
        }
    }

    void stopping(@Observes ShutdownEvent stop) {
        report();
    }

    /** Returns whether the report was full. */
    private boolean reportSome() {
        Map<Counter, Long> sent = new HashMap<>();
        byte[] body = nextReport(sent).toString().getBytes(StandardCharsets.UTF_8);
        if (sent.isEmpty()) {
            return false;
        }
        AccountService.Reason why = new AccountService.Reason("system:transfers", "usage.report", ids.next("req"));
        if (!billing.call(Billing.Call.of(why, "POST", "/usage-reports").withBody(body))
                .ok()) {
            throw Billing.away();
        }
        synchronized (this) {
            sent.forEach((counter, bytes) -> counter.reported = bytes);
        }
        return sent.size() == ACCOUNTS_PER_REPORT;
    }

    private synchronized ObjectNode nextReport(Map<Counter, Long> sent) {
        ObjectNode report = JsonNodeFactory.instance
                .objectNode()
                .put("v", 1)
                .put("node", "control-plane")
                .put("boot", boot)
                .put("seq", ++sequence)
                .put("time", System.currentTimeMillis());
        ArrayNode accounts = report.putArray("accounts");
        counters.entrySet().stream()
                .filter(entry -> entry.getValue().bytes > entry.getValue().reported)
                .sorted(Comparator.comparingLong(entry -> entry.getValue().reportedIn))
                .limit(ACCOUNTS_PER_REPORT)
                .forEach(entry -> {
                    Counter counter = entry.getValue();
                    ObjectNode account = accounts.addObject()
                            .put("account", entry.getKey())
                            .put("since", counter.since)
                            .put("from", counter.from)
                            .put("in_bytes", counter.ingress)
                            .put("out_bytes", counter.egress)
                            .put("rest_bytes", counter.bytes - counter.ingress - counter.egress);
                    UNUSED_FIELDS.forEach(field -> account.put(field, 0));
                    counter.reportedIn = sequence;
                    sent.put(counter, counter.bytes);
                });
        return report;
    }

    private synchronized void forgetIdle() {
        long before = System.currentTimeMillis() - FORGET_AFTER_MILLIS;
        counters.values()
                .removeIf(counter ->
                        counter.from < before && (counter.bytes == counter.reported || !billing.configured()));
    }
}

package io.penstock.broker.mqtt;

import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.mqtt.port.RetainedPage;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.protocol.mqtt.TopicFilter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;

/**
 * Reads the retained messages for new subscriptions, and holds one page at a time. On the connection's loop, except for
 * {@link #supersede}.
 */
final class RetainedReplay {
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final int MAX_SUPERSEDED_BYTES = 256 * 1024;
    private static final int SET_ENTRY_BYTES = 96;

    record Retained(TopicSubscription subscription, MqttMessage message) {}

    /** The progress of one pattern of a subscription. */
    private static final class Scan {
        final TopicSubscription subscription;
        final TopicFilter filter;
        final String pattern;
        RetainedPage.Cursor cursor;

        Scan(TopicSubscription subscription, TopicFilter filter, String pattern, RetainedPage.Cursor cursor) {
            this.subscription = subscription;
            this.filter = filter;
            this.pattern = pattern;
            this.cursor = cursor;
        }
    }

    private final AttachedClient client;
    private final Runnable onPage;
    private final ArrayDeque<Scan> scans = new ArrayDeque<>(1);
    private long pageBytes;

    /** The unsent messages by subject; guarded by this. */
    private final LinkedHashMap<String, Retained> page = new LinkedHashMap<>();

    /** Subjects whose retained message changed during the read that is under way, else null; guarded by this. */
    private Set<String> superseded;

    private int supersededBytes;

    RetainedReplay(AttachedClient client, Runnable onPage) {
        this.client = client;
        this.onPage = onPage;
    }

    /**
     * Fixes which messages these subscriptions replay, then runs {@code started}. A message that is published after that
     * arrives only through its subscription.
     */
    void start(List<TopicSubscription> subscriptions, Runnable started) {
        if (subscriptions.isEmpty()) {
            started.run();
            return;
        }
        client.session()
                .readRetained(">", RetainedPage.Cursor.BOUNDS, client.events().callback(result -> {
                    // If the store is unavailable, the first page sets the bound instead.
                    RetainedPage.Cursor from = result instanceof Result.Done<RetainedPage> done
                            ? done.value().next()
                            : RetainedPage.Cursor.START;
                    if (from.upTo() > 0) {
                        client.events().inTurns(subscriptions.iterator(), each -> start(each, from), started);
                    } else {
                        started.run();
                    }
                }));
    }

    private void start(TopicSubscription subscription, RetainedPage.Cursor from) {
        cancel(subscription.filter());
        TopicFilter filter = TopicFilter.parse(subscription.filter());
        filter.patterns().forEach(pattern -> scans.add(new Scan(subscription, filter, pattern, from)));
        readIfDue();
    }

    void cancel(String filter) {
        scans.removeIf(scan -> scan.subscription.filter().equals(filter));
        synchronized (this) {
            page.values().removeIf(retained -> retained.subscription.filter().equals(filter));
        }
        readIfDue();
    }

    /** Notes that the client gets a newer retained message, which the stored one must not follow; from any thread. */
    synchronized void supersede(String subject) {
        page.remove(subject);
        if (superseded != null && supersededBytes <= MAX_SUPERSEDED_BYTES && superseded.add(subject)) {
            supersededBytes += SET_ENTRY_BYTES + subject.length();
        }
    }

    /** Whether messages may be waiting for {@link #poll}. */
    boolean hasPage() {
        return pageBytes > 0;
    }

    /** Takes the next message. Returns null at the end of a page, and then reads the next one. */
    Retained poll() {
        synchronized (this) {
            if (!page.isEmpty()) {
                return page.pollFirstEntry().getValue();
            }
        }
        readIfDue();
        return null;
    }

    private void readIfDue() {
        Scan scan = scans.peek();
        synchronized (this) {
            if (superseded != null || !page.isEmpty()) {
                return;
            }
            pageBytes = 0;
            if (scan == null) {
                return;
            }
            superseded = new HashSet<>();
            supersededBytes = 0;
        }
        client.session()
                .readRetained(scan.pattern, scan.cursor, client.events().callback(result -> read(scan, result)));
    }

    private void read(Scan scan, Result<RetainedPage> result) {
        switch (result) {
            case Result.Done<RetainedPage> done -> take(scan, done.value());
            case Result.Failed<RetainedPage> _ -> {
                var _ = client.events().after(RETRY, () -> take(scan, new RetainedPage(List.of(), scan.cursor)));
            }
        }
    }

    private void take(Scan scan, RetainedPage read) {
        synchronized (this) {
            // After more changes than the set holds, the page is read again.
            if (scans.peek() == scan && supersededBytes <= MAX_SUPERSEDED_BYTES) {
                for (MqttMessage message : read.messages()) {
                    if (!superseded.contains(message.subject()) && scan.filter.matches(message.subject())) {
                        page.put(message.subject(), new Retained(scan.subscription, message));
                        pageBytes += SET_ENTRY_BYTES + message.size();
                    }
                }
                scan.cursor = read.next();
                if (scan.cursor == null) {
                    scans.remove();
                }
            }
            superseded = null;
        }
        readIfDue();
        onPage.run();
    }

    long heldBytes() {
        return pageBytes;
    }
}

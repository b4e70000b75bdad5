package io.penstock.broker.client;

import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionSnapshot;
import io.penstock.broker.SubscriptionSnapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Remembers the connections closed last, up to a number and a size. */
final class ClosedLog {
    private static final int ENTRY_BYTES = 512;
    private static final int SUBSCRIPTION_BYTES = 160;
    private static final int CERTIFICATE_BYTES = 4 * 1024;

    private final ArrayDeque<ConnectionSnapshot> entries = new ArrayDeque<>();
    private long bytes;

    synchronized void add(ConnectionSnapshot closed, int max, long maxBytes) {
        if (max <= 0) {
            return;
        }
        bytes += size(closed);
        while (!entries.isEmpty() && (entries.size() >= max || bytes > maxBytes)) {
            bytes -= size(entries.removeFirst());
        }
        entries.addLast(closed);
    }

    private static long size(ConnectionSnapshot closed) {
        ConnectRequest said = closed.request();
        long size = ENTRY_BYTES
                + (long) CERTIFICATE_BYTES * closed.info().peerCertificates().size();
        size += length(said.nkey(), said.jwt(), said.signature(), said.token(), said.user(), said.password());
        if (closed.identity().grant() != null) {
            size += 2L * closed.identity().grant().bytes();
        }
        size += length(said.name(), said.language(), said.version(), said.proxySignature());
        for (SubscriptionSnapshot sub : closed.subscriptions()) {
            size += SUBSCRIPTION_BYTES + length(sub.subject(), sub.queue(), sub.sid());
        }
        return size;
    }

    private static long length(String... texts) {
        long length = 0;
        for (String text : texts) {
            length += text == null ? 0 : text.length();
        }
        return length;
    }

    synchronized List<ConnectionSnapshot> all() {
        return new ArrayList<>(entries);
    }
}

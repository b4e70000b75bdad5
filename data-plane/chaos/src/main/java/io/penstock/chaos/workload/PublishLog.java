package io.penstock.chaos.workload;

import io.penstock.chaos.check.Acked;
import io.penstock.chaos.check.Publishes;
import io.penstock.chaos.check.TenantCheck;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What is published to one stream, and what of it is acknowledged. Thread-safe. */
final class PublishLog {
    private final String account;
    private final Map<String, String> sent = new HashMap<>();
    private final List<Acked> acked = new ArrayList<>();

    PublishLog(String account) {
        this.account = account;
    }

    /** The value to send for a text that is used once. */
    synchronized String send(String text, String subject) {
        String value = TenantCheck.canary(account, text);
        sent.put(value, subject);
        return value;
    }

    synchronized void acked(long sequence, String value, int publisher) {
        acked.add(new Acked(sequence, value, publisher, System.nanoTime()));
    }

    synchronized Publishes publishes() {
        return new Publishes(account, Map.copyOf(sent), List.copyOf(acked));
    }
}

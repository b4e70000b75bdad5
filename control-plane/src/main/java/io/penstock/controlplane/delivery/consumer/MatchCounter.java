package io.penstock.controlplane.delivery.consumer;

import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.StreamScans;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import java.util.ArrayList;
import java.util.List;

/** Counts the stored messages that match filters, without reading them. One counter serves one preview. */
final class MatchCounter {
    /** A request covers about 250,000 messages. The counter estimates what lies beyond these requests. */
    private static final int MAX_REQUESTS = 512;

    /** After those, each filter gets one request to base its estimate on. */
    private static final int MAX_SAMPLES = 64;

    /** One request to the broker, which may end before the range does. */
    interface Scan {
        StreamScans.Batch count(StreamScans.Query query, long from, long to, int limit);
    }

    private final Scan scans;
    private final String account;
    private final StreamInfo stream;
    private int requests;
    private boolean exact = true;

    MatchCounter(Scan scans, String account, StreamInfo stream) {
        this.scans = scans;
        this.account = account;
        this.stream = stream;
    }

    /** Whether no count so far was estimated. */
    boolean isExact() {
        return exact;
    }

    /** The range includes both ends. A message that matches several filters counts once. */
    long count(List<String> filters, long from, long to) {
        long first = Math.max(from, stream.firstSeq());
        long last = Math.min(to, stream.lastSeq());
        if (first > last || stream.messages() == 0) {
            return 0;
        }
        long total = 0;
        for (int i = 0; i < filters.size(); i++) {
            String filter = filters.get(i);
            total += scan(filter, first, last);
            if (exact) {
                List<String> countedTwice = filters.subList(0, i).stream()
                        .filter(earlier -> SubjectPatterns.overlap(earlier, filter))
                        .map(earlier -> intersection(earlier, filter))
                        .distinct()
                        .toList();
                total = Math.max(0, total - count(countedTwice, first, last));
            }
        }
        return exact ? total : Math.clamp(total, 1, Math.min(stream.messages(), last - first + 1));
    }

    private long scan(String filter, long first, long last) {
        long span = last - first + 1;
        if (filter.equals(">") && stream.messages() == stream.lastSeq() - stream.firstSeq() + 1) {
            return span;
        }
        StreamScans.Query query = new StreamScans.Query(account, stream.name(), filter, List.of(), false);
        long counted = 0;
        long next = first;
        while (next <= last) {
            if (requests >= MAX_REQUESTS + (next == first ? MAX_SAMPLES : 0)) {
                exact = false;
                return next == first ? span : Math.round((double) counted * span / (next - first));
            }
            requests++;
            StreamScans.Batch batch = scans.count(query, next, last, 0);
            counted += batch.counted();
            next = batch.next();
        }
        return counted;
    }

    /** The pattern of the subjects that two overlapping patterns both match. */
    private static String intersection(String one, String two) {
        List<String> left = List.of(one.split("\\.", -1));
        List<String> right = List.of(two.split("\\.", -1));
        List<String> both = new ArrayList<>();
        for (int i = 0; i < left.size(); i++) {
            if (left.get(i).equals(">") || right.get(i).equals(">")) {
                List<String> narrower = left.get(i).equals(">") ? right : left;
                both.addAll(narrower.subList(i, narrower.size()));
                break;
            }
            both.add(left.get(i).equals("*") ? right.get(i) : left.get(i));
        }
        return String.join(".", both);
    }
}

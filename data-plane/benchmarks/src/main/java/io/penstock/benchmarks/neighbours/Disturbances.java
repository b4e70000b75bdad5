package io.penstock.benchmarks.neighbours;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.benchmarks.accounts.Tenant;
import io.penstock.benchmarks.client.RequestLoad;
import io.penstock.benchmarks.comparison.Selection;
import io.penstock.benchmarks.load.NatsBench;
import io.penstock.benchmarks.process.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What the loud account does to one node in {@code bench neighbours}. */
final class Disturbances {
    /** A step of a case; returns what it did, for the report. */
    interface Step {
        String run(Disturbances on) throws IOException, InterruptedException;
    }

    /**
     * @param limited whether the account runs under rate limits, which nats-server does not have
     * @param prepare runs before each round and is not measured
     */
    record Case(String name, boolean limited, Step prepare, Step work) {}

    static final List<Case> CASES = List.of(
            new Case("list-subjects", false, Disturbances::fillSubjects, Disturbances::listSubjects),
            new Case("last-per-subject", false, Disturbances::fillSubjects, Disturbances::lastPerSubject),
            new Case("purge", false, Disturbances::fillSubjects, Disturbances::purge),
            new Case("cold-read", false, Disturbances::fillAndEvict, Disturbances::coldRead),
            new Case("api-flood", false, on -> on.renew("work"), Disturbances::apiFlood),
            new Case("api-flood-limited", true, on -> on.renew("work"), Disturbances::apiFlood),
            new Case("consumers", false, on -> on.renew("work"), Disturbances::createConsumers),
            new Case("publisher", false, on -> on.renew("work"), Disturbances::publishFlood),
            new Case("publisher-limited", true, on -> on.renew("work"), Disturbances::publishFlood));

    private static final int COLD_MESSAGE_BYTES = 16 << 10;

    private final Tenant tenant;
    private final Path store;
    private final Path cli;
    private final Selection size;
    private final Set<String> streams = new HashSet<>();
    private boolean purged;
    private int consumers;

    Disturbances(Tenant tenant, Path store, Path cli, Selection size) {
        this.tenant = tenant;
        this.store = store;
        this.cli = cli;
        this.size = size;
    }

    Tenant tenant() {
        return tenant;
    }

    Selection size() {
        return size;
    }

    /** True on the first call for a stream, whose caller then creates it. */
    boolean isNew(String stream) {
        return streams.add(stream);
    }

    String renew(String stream) throws IOException, InterruptedException {
        if (!streams.add(stream)) {
            tenant.ask("STREAM.DELETE." + stream, "");
        }
        tenant.create(tenant.stream(stream));
        return "";
    }

    /** A million subjects, every other one below {@code keys.0}; puts back what a purge took. */
    private String fillSubjects() throws IOException, InterruptedException {
        int count = size.scaled(1_000_000);
        if (!streams.contains("keys")) {
            renew("keys");
            tenant.publish(count, 16, number -> "keys." + number % 2 + "." + number)
                    .requireSuccess();
        } else if (purged) {
            tenant.publish((count + 1) / 2, 16, number -> "keys.0." + 2 * number)
                    .requireSuccess();
        }
        purged = false;
        return "";
    }

    private String listSubjects() throws IOException, InterruptedException {
        JsonNode answer = tenant.ask("STREAM.INFO.keys", "{\"subjects_filter\":\"keys.>\"}");
        return String.format(
                "%,d of %,d subjects listed",
                answer.at("/state/subjects").size(),
                answer.at("/state/num_subjects").asLong());
    }

    private String lastPerSubject() throws IOException, InterruptedException {
        String name = "last" + consumers++;
        RequestLoad.untilRefused(
                        1,
                        1,
                        (number, slot) -> tenant.consumer(
                                "keys", name, ",\"deliver_policy\":\"last_per_subject\",\"filter_subject\":\"keys.>\""))
                .requireSuccess();
        long pending =
                tenant.ask("CONSUMER.INFO.keys." + name, "").path("num_pending").asLong();
        tenant.ask("CONSUMER.DELETE.keys." + name, "");
        return String.format("%,d pending", pending);
    }

    private String purge() throws IOException, InterruptedException {
        purged = true;
        return String.format(
                "%,d purged",
                tenant.ask("STREAM.PURGE.keys", "{\"filter\":\"keys.0.*\"}")
                        .path("purged")
                        .asLong());
    }

    private int coldMessages() {
        return size.scaled((1 << 30) / COLD_MESSAGE_BYTES);
    }

    /** Writes 1 GiB once, and takes the store's files out of the page cache each time. */
    private String fillAndEvict() throws IOException, InterruptedException {
        if (!streams.contains("cold")) {
            renew("cold");
            tenant.publish(coldMessages(), COLD_MESSAGE_BYTES, number -> "cold.data")
                    .requireSuccess();
        }
        return Programs.evictFromPageCache(store);
    }

    private String coldRead() throws IOException, InterruptedException {
        double rate = NatsBench.start(
                        cli, tenant.url(), "js ordered --stream cold --batch 256 --msgs " + coldMessages())
                .await()
                .rate();
        return String.format(
                "%,d MiB read at %,.0f MiB/s",
                ((long) coldMessages() * COLD_MESSAGE_BYTES) >> 20, rate * COLD_MESSAGE_BYTES / (1 << 20));
    }

    private String apiFlood() throws InterruptedException {
        List<String> calls = List.of("INFO", "STREAM.INFO.work", "STREAM.LIST", "CONSUMER.NAMES.work");
        return describe(RequestLoad.during(
                size.seconds(5), 500, (number, slot) -> tenant.apiRequest(calls.get(slot % calls.size()), "")));
    }

    private String createConsumers() throws IOException, InterruptedException {
        return describe(RequestLoad.untilRefused(
                        64, size.scaled(10_000), (number, slot) -> tenant.consumer("work", "c" + number, ""))
                .requireSuccess());
    }

    private String publishFlood() throws InterruptedException {
        byte[] body = new byte[256];
        return describe(RequestLoad.during(
                size.seconds(5),
                4_000,
                (number, slot) -> new RequestLoad.Request(tenant.connection(), "work.flood", body)));
    }

    private static String describe(RequestLoad.Result result) {
        String done = String.format("%,d at %,.0f/s", result.succeeded(), result.rate());
        return result.refused() + result.unanswered() == 0
                ? done
                : done + String.format(", %,d refused, %,d unanswered", result.refused(), result.unanswered());
    }
}

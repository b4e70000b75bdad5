package io.penstock.benchmarks.neighbours;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.benchmarks.client.RequestLoad;
import io.penstock.benchmarks.neighbours.Disturbances.Case;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The largest JetStream requests that the broker allows, for {@code bench neighbours --largest}. */
final class LargestLists {
    private static final int FILTERS = 10_000;
    private static final int SUBJECTS = 4_096;
    private static final int KEYS = 20_000;
    private static final int MESSAGES = 100_000;
    private static final int WATCHERS = 20;

    static final List<Case> CASES = List.of(
            new Case("watcher-1000", false, LargestLists::fill, on -> watch(on, 1_000, LargestLists::key)),
            new Case("filters", false, LargestLists::fill, on -> watch(on, FILTERS, LargestLists::key)),
            new Case("filter-wildcards", false, LargestLists::fill, on -> watch(on, FILTERS, n -> mixed("kv", n))),
            new Case("filters-at-once", false, LargestLists::fill, LargestLists::manyWatchers),
            new Case("multi-last", false, LargestLists::fill, LargestLists::multiLast),
            new Case("work-queue", false, _ -> "", LargestLists::workQueue),
            new Case("stream-subjects", false, _ -> "", LargestLists::subjects),
            new Case("sources", false, _ -> "", LargestLists::sources),
            new Case("other-lists", false, on -> on.renew("work"), LargestLists::otherLists));

    private LargestLists() {}

    private static String key(int number) {
        return "kv.key" + number;
    }

    /** One of 32 positions of wildcards. Only the last token tells two of these apart. */
    private static String mixed(String first, int number) {
        StringBuilder pattern = new StringBuilder(first);
        for (int bit = 0; bit < 5; bit++) {
            pattern.append((number >> bit & 1) == 1 ? ".*" : ".a");
        }
        return pattern + ".b.c.d.key" + number;
    }

    private static ObjectNode with(ObjectNode object, String field, int count, IntFunction<String> entry) {
        IntStream.range(0, count).mapToObj(entry).forEach(object.putArray(field)::add);
        return object;
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private static String request(String stream, ObjectNode config) {
        return object().put("stream_name", stream).set("config", config).toString();
    }

    private static String fill(Disturbances on) throws IOException, InterruptedException {
        if (on.isNew("kv")) {
            on.tenant().create(on.tenant().stream("kv").put("allow_direct", true));
            on.tenant()
                    .publish(on.size().scaled(MESSAGES), 16, n -> key((int) (n % KEYS)))
                    .requireSuccess();
        }
        return "";
    }

    /** What nats.go asks for when it watches keys. */
    private static String watcher(String name, int keys, IntFunction<String> filter) {
        ObjectNode config = object().put("name", name)
                .put("deliver_subject", "watch." + name)
                .put("deliver_policy", "last_per_subject")
                .put("ack_policy", "none")
                .put("num_replicas", 1)
                .put("inactive_threshold", 600_000_000_000L)
                .put("mem_storage", true);
        return request("kv", with(config, "filter_subjects", keys, filter));
    }

    private static String watch(Disturbances on, int keys, IntFunction<String> filter)
            throws IOException, InterruptedException {
        JsonNode info = on.tenant().ask("CONSUMER.CREATE.kv.w", watcher("w", keys, filter));
        on.tenant().ask("CONSUMER.DELETE.kv.w", "");
        return String.format("%,d pending", info.path("num_pending").asLong());
    }

    private static String manyWatchers(Disturbances on) throws IOException, InterruptedException {
        RequestLoad.untilRefused(
                        WATCHERS,
                        WATCHERS,
                        (n, _) -> on.tenant()
                                .apiRequest("CONSUMER.CREATE.kv.w" + n, watcher("w" + n, FILTERS, LargestLists::key)))
                .requireSuccess();
        int listed = on.tenant().ask("CONSUMER.LIST.kv", "").path("consumers").size();
        for (int i = 0; i < WATCHERS; i++) {
            on.tenant().ask("CONSUMER.DELETE.kv.w" + i, "");
        }
        return WATCHERS + " watchers, " + listed + " on the first page of their list";
    }

    private static String multiLast(Disturbances on) throws InterruptedException {
        String body = with(object(), "multi_last", FILTERS, n -> mixed("kv", n)).toString();
        // The answer is a status, since no subject matches.
        RequestLoad.Result result =
                RequestLoad.untilRefused(1, 1, (_, _) -> on.tenant().apiRequest("DIRECT.GET.kv", body));
        return result.unanswered() == 0 ? "answered" : "not answered";
    }

    private static String workQueue(Disturbances on) throws IOException, InterruptedException {
        on.tenant().create(on.tenant().stream("jobs").put("retention", "workqueue"));
        List<IntFunction<String>> filters = List.of(n -> "jobs.eu.a" + n, n -> "jobs.*.b" + n, n -> "jobs.*.c" + n);
        for (int i = 0; i < filters.size(); i++) {
            ObjectNode config = object().put("durable_name", "c" + i).put("ack_policy", "explicit");
            on.tenant()
                    .ask(
                            "CONSUMER.CREATE.jobs.c" + i,
                            request("jobs", with(config, "filter_subjects", FILTERS, filters.get(i))));
        }
        on.tenant().ask("STREAM.DELETE.jobs", "");
        return filters.size() + " consumers";
    }

    private static String subjects(Disturbances on) throws IOException, InterruptedException {
        on.tenant().create(with(on.tenant().stream("one"), "subjects", SUBJECTS, n -> mixed("s", n)));
        on.tenant().create(with(on.tenant().stream("two"), "subjects", SUBJECTS, n -> "s.*.other" + n));
        on.tenant().ask("STREAM.DELETE.one", "");
        on.tenant().ask("STREAM.DELETE.two", "");
        return "2 streams";
    }

    private static String sources(Disturbances on) throws IOException, InterruptedException {
        ObjectNode copy = on.tenant().stream("copy");
        for (int i = 0; i < 2_000; i++) {
            ObjectNode source = copy.withArrayProperty("sources").addObject().put("name", "origin" + i);
            for (int n = 0; i < 16 && n < 256; n++) {
                source.withArrayProperty("subject_transforms")
                        .addObject()
                        .put("src", mixed("o", n))
                        .put("dest", "to." + n);
            }
        }
        on.tenant().create(copy);
        on.tenant().ask("STREAM.DELETE.copy", "");
        return "2,000 sources with 4,096 transforms";
    }

    private static String otherLists(Disturbances on) throws IOException, InterruptedException {
        ObjectNode config =
                object().put("durable_name", "c").put("ack_policy", "explicit").put("priority_policy", "overflow");
        IntStream.range(0, 1_000)
                .forEach(_ -> config.withArrayProperty("backoff").add(1_000_000_000L));
        IntStream.range(0, 1_024)
                .forEach(n -> config.withObjectProperty("metadata").put("key" + n, "value"));
        on.tenant().ask("CONSUMER.CREATE.work.c", request("work", with(config, "priority_groups", 256, n -> "g" + n)));
        return "backoff, metadata and priority groups";
    }
}

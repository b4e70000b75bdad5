package io.penstock.jetstream.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.JsonNode;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.jetstream.TestingAttachment;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.config.ListBound;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.config.StreamConfigRules;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ConsumerAction;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Every list of a request has a bound, and its work grows with its length and not with its square. */
class ListBoundsTest {
    private static final int FILTERS = ListBound.FILTER_SUBJECTS.most();
    private static final int SUBJECTS = ListBound.SUBJECTS.most();

    /** Comparisons and look-ups for one entry. Comparing each pair would take thousands. */
    private static final int WORK_PER_ENTRY = 4 * ListRules.LAYOUTS;

    private static TestingWork work;

    /**
     * @param field the record component that carries the list
     * @param send sends so many entries, and answers the refusal or the empty text
     */
    private record Kind(String field, String what, int bound, BiFunction<TestingSimNode, Integer, String> send) {}

    private static final List<Kind> KINDS = List.of(
            filters("literal", FILTERS, n -> texts(n, i -> "s.key" + i)),
            filters("wildcards", FILTERS, n -> texts(n, i -> mixed("s", i))),
            filters("positions of wildcards", ListRules.LAYOUTS, n -> texts(n, i -> "s.k" + i + ".a".repeat(i) + ".*")),
            filters("tokens of one", ListRules.PATTERN_TOKENS, n -> texts(1, _ -> "s" + ".*".repeat(n - 1))),
            filters("bytes of one", ListRules.PATTERN_BYTES, n -> texts(1, _ -> "s." + "x".repeat(n - 2))),
            filters(
                    "tokens of all",
                    ListRules.LIST_TOKENS,
                    n -> texts(1_000, i -> "k" + i + ".*".repeat((n + i) / 1_000 - 1))),
            new Kind("ConsumerConfig.filterSubjects", "work queue", FILTERS, ListBoundsTest::workQueue),
            consumer("backoff", ListBound.BACKOFF, n -> "\"backoff\":[" + join(n, _ -> "1000000000") + "]"),
            consumer("metadata", ListBound.METADATA, ListBoundsTest::metadata),
            consumer(
                    "priorityGroups",
                    ListBound.PRIORITY_GROUPS,
                    n -> "\"priority_policy\":\"overflow\",\"priority_groups\":" + texts(n, i -> "g" + i)),
            stream("StreamConfig.subjects", SUBJECTS, n -> "\"subjects\":" + texts(n, i -> mixed("t", i))),
            new Kind("StreamConfig.subjects", "beside another stream", SUBJECTS, ListBoundsTest::besideAnother),
            stream("StreamConfig.metadata", ListBound.METADATA.most(), ListBoundsTest::metadata),
            stream(
                    "StreamConfig.sources",
                    2_000,
                    n -> "\"sources\":[" + join(n, i -> "{\"name\":\"o" + i + "\"}") + "]"),
            stream(
                    "StreamSource.subjectTransforms",
                    ListBound.TRANSFORMS.most(),
                    n -> "\"mirror\":{\"name\":\"S\",\"subject_transforms\":["
                            + join(n, i -> "{\"src\":\"" + mixed("s", i) + "\"}") + "]}"),
            stream(
                    "StreamConfig.republish",
                    ListRules.PATTERN_TOKENS,
                    n -> "\"republish\":{\"src\":\"*\",\"dest\":\"to" + ".$1".repeat(n - 1) + "\"}"),
            stream(
                    "Placement.tags",
                    ListBound.TAGS.most(),
                    n -> "\"placement\":{\"tags\":" + texts(n, i -> "!t" + i) + "}"),
            new Kind("MessageGetRequest.multiLast", "", ListBound.MULTI_LAST.most(), ListBoundsTest::multiLast),
            new Kind("RedriveRequest.sequences", "", 1_000, ListBoundsTest::redrive));

    /** Lists that need no case of their own, with the reason. */
    private static final Map<String, String> BOUNDED_ELSEWHERE = Map.of(
            "Arriving.sources", "the restore's own thread reads it, and only within the bound on a stream's sources",
            "RestoredReaders.arriving", "the restore's own thread reads it, and the size of a header bounds it",
            "Body.subjects", "a promotion becomes an update of the stream",
            "Body.lost", "only the operator recovers a cluster",
            "Reset.unfinished", "ConsumerChanges bounds it before it reads any",
            "Query.users", "the body's size bounds this hash set",
            "RestoredReaders.connectors", "only the control plane sends it",
            "Request.any", "only the control plane sends it, and TextSearch bounds it");

    @BeforeAll
    static void startCounting() {
        work = new TestingWork();
    }

    @AfterAll
    static void stopCounting() {
        work.close();
    }

    private static TestingSimNode node() {
        TestingSimNode node = new TestingSimNode().start();
        node.createStream("S", "\"subjects\":[\"s.>\"],\"allow_direct\":true");
        return node;
    }

    private static String join(int count, IntFunction<String> entry) {
        return IntStream.range(0, count).mapToObj(entry).collect(Collectors.joining(","));
    }

    private static String texts(int count, IntFunction<String> entry) {
        return "[" + join(count, i -> '"' + entry.apply(i) + '"') + "]";
    }

    /** One of 32 positions of wildcards. Only the last token tells two of these apart. */
    private static String mixed(String first, int number) {
        return IntStream.range(0, 5)
                .mapToObj(bit -> (number >> bit & 1) == 1 ? "*" : "a")
                .collect(Collectors.joining(".", first + ".", ".k" + number));
    }

    /** All keys have the same hash code. */
    private static String metadata(int count) {
        IntFunction<String> key =
                i -> Integer.toBinaryString(i | 1 << 13).replace("0", "Aa").replace("1", "BB");
        return "\"metadata\":{" + join(count, i -> '"' + key.apply(i) + "\":\"\"") + "}";
    }

    private static String refusal(JsonNode answer) {
        return answer.at("/error/description").asText();
    }

    private static JsonNode put(TestingSimNode node, String stream, String name, String fields) {
        return node.api(
                "CONSUMER.CREATE.%s.%s".formatted(stream, name),
                "{\"stream_name\":\"%s\",\"config\":{\"durable_name\":\"%s\",\"ack_policy\":\"explicit\",%s}}"
                        .formatted(stream, name, fields));
    }

    private static JsonNode putFilters(
            TestingSimNode node, String stream, String name, int count, IntFunction<String> filter) {
        return put(node, stream, name, "\"filter_subjects\":" + texts(count, filter));
    }

    private static Kind filters(String what, int bound, IntFunction<String> list) {
        return new Kind(
                "ConsumerConfig.filterSubjects",
                what,
                bound,
                (node, n) -> refusal(put(node, "S", "c", "\"filter_subjects\":" + list.apply(n))));
    }

    private static Kind consumer(String field, ListBound bound, IntFunction<String> fields) {
        return new Kind(
                "ConsumerConfig." + field,
                "",
                bound.most(),
                (node, n) -> refusal(put(node, "S", "c", fields.apply(n))));
    }

    private static Kind stream(String field, int bound, IntFunction<String> fields) {
        return new Kind(field, "", bound, (node, n) -> refusal(node.create("T", fields.apply(n))));
    }

    private static String workQueue(TestingSimNode node, int count) {
        node.createStream("Q", "\"subjects\":[\"q.>\"],\"retention\":\"workqueue\"");
        return refusal(putFilters(node, "Q", "one", count, i -> "q.eu.a" + i))
                + refusal(putFilters(node, "Q", "two", count, i -> "q.*.b" + i));
    }

    private static String besideAnother(TestingSimNode node, int count) {
        return refusal(node.create("T", "\"subjects\":" + texts(count, i -> "t.a" + i + ".x")))
                + refusal(node.create("U", "\"subjects\":" + texts(count, i -> "t.*.b" + i)));
    }

    private static String multiLast(TestingSimNode node, int count) {
        String status = node.request(
                        "$JS.API.DIRECT.GET.S", "{\"multi_last\":" + texts(count, i -> mixed("s", i)) + "}")
                .headers();
        return status.contains("404 No Results") ? "" : status;
    }

    private static String redrive(TestingSimNode node, int count) {
        node.createStream("D", "\"subjects\":[\"dead\"]");
        put(node, "S", "c", "\"metadata\":{\"penstock.dead_letter_subject\":\"dead\"}");
        return refusal(node.api(
                "CONSUMER.REDRIVE.S.c", "{\"dry_run\":true,\"sequences\":[" + join(count, i -> "" + (i + 1)) + "]}"));
    }

    @TestFactory
    Stream<DynamicTest> aListPassesAtItsBoundWithLinearWorkAndIsRefusedAboveIt() {
        return KINDS.stream()
                .map(kind -> dynamicTest(kind.field + " " + kind.what, () -> {
                    TestingSimNode node = node();
                    TestingSimNode other = node();

                    long atBound = work.of(() -> assertThat(kind.send.apply(node, kind.bound))
                            .as("%s", kind)
                            .isEmpty());
                    long above = work.of(() -> assertThat(
                                    kind.send.apply(other, kind.bound + 1).replace(",", ""))
                            .as("%s", kind)
                            .contains("" + kind.bound));

                    assertThat(atBound).as("%s", kind).isBetween(1L, (long) WORK_PER_ENTRY * kind.bound);
                    assertThat(above).as("%s", kind).isLessThan(200);
                }));
    }

    @Test
    void everyListOfEveryRequestHasACase() {
        Set<String> fields = new TreeSet<>();
        new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        .importPackages("io.penstock.jetstream")
                        .stream()
                        .flatMap(type -> type.getCodeUnits().stream())
                        .filter(ListBoundsTest::readsRequest)
                        .flatMap(unit -> unit.getReferencedClassObjects().stream())
                        .forEach(type -> addLists(type.getValue().reflect(), fields));

        assertThat(fields).containsAll(BOUNDED_ELSEWHERE.keySet()).contains("StreamSource.subjectTransforms");
        fields.removeAll(BOUNDED_ELSEWHERE.keySet());
        assertThat(fields).isSubsetOf(KINDS.stream().map(Kind::field).toList());
    }

    private static boolean readsRequest(JavaCodeUnit unit) {
        Set<String> readers =
                Set.of("JetStreamJson.read", "JetStreamJson.readOne", "Calls.optional", "RequestBodies.optional");
        return unit.getMethodCallsFromSelf().stream()
                .anyMatch(call -> readers.contains(call.getTargetOwner().getSimpleName() + "." + call.getName()));
    }

    private static void addLists(Class<?> type, Set<String> fields) {
        for (RecordComponent field : type.isRecord() ? type.getRecordComponents() : new RecordComponent[0]) {
            if (Collection.class.isAssignableFrom(field.getType()) || field.getType() == Map.class) {
                fields.add(type.getSimpleName() + "." + field.getName());
                for (var argument : ((ParameterizedType) field.getGenericType()).getActualTypeArguments()) {
                    addLists(argument instanceof Class<?> element ? element : Object.class, fields);
                }
            } else {
                addLists(field.getType(), fields);
            }
        }
    }

    private static void fill(TestingSimNode node, int messages, IntFunction<String> subject) {
        IntStream.range(0, messages).forEach(i -> node.send(subject.apply(i), null, "x"));
        node.loop.runAll();
    }

    @Test
    void countingForManyFiltersTakesALookUpForEachMessage() throws IOException {
        TestingSimNode node = node();
        fill(node, 40_000, i -> "s.key" + i % 20_000);
        for (String policy : List.of("all", "last_per_subject", "last")) {
            long pending =
                    Map.of("all", 4_000, "last_per_subject", 2_000, "last", 1).get(policy);
            String fields = "\"deliver_policy\":\"%s\",\"filter_subjects\":%s"
                    .formatted(policy, texts(2_000, i -> "s.key" + 7 * i));

            long steps = work.of(() -> assertThat(
                            put(node, "S", policy, fields).path("num_pending").asLong())
                    .isEqualTo(pending));

            assertThat(steps).as(policy).isBetween(2_000L, 2 * 40_000L);
        }
    }

    @Test
    void aCostlyFilterIsCountedInSmallerSlices() {
        TestingSimNode node = node();
        fill(node, 20_000, i -> "s.a.a.a.a.a.k" + i);
        TestingSimNode.Inbox answer = node.inbox();
        node.send(
                "$JS.API.CONSUMER.CREATE.S.c",
                answer.subject,
                "{\"stream_name\":\"S\",\"config\":{\"filter_subjects\":" + texts(64, i -> mixed("s", i)) + "}}");
        int[] turns = {0};
        node.loop.execute(new Runnable() {
            @Override
            public void run() {
                if (answer.messages.isEmpty() && turns[0]++ < 100_000) {
                    node.loop.execute(this);
                }
            }
        });
        node.loop.runAll();

        assertThat(TestingSimNode.json(answer.take()).path("num_pending").asInt())
                .isEqualTo(64);
        assertThat(20_000 * ListRules.LAYOUTS / turns[0])
                .as("look-ups in a turn")
                .isLessThan(4_096);
    }

    @Test
    void aMessageCostsLittleBesideManyFilters() throws IOException {
        TestingSimNode node = new TestingSimNode().start();
        node.createStream("S", "\"retention\":\"interest\",\"subjects\":[\"s.>\"]");
        putFilters(node, "S", "c", FILTERS, i -> "s.key" + i);
        node.checkpoint();

        long steps = work.of(() -> {
            node.publish("s.key9999", "x");
            node.send(node.request("$JS.API.CONSUMER.MSG.NEXT.S.c", "").reply(), null, "+ACK");
            node.loop.advance(1_000_000_000L);
        });

        assertThat(node.stream("S").machine().consumer("c").ackFloorStream()).isOne();
        assertThat(steps).isLessThan(FILTERS / 10);
    }

    @Test
    void aScheduleCostsLittleBesideManySubjects() throws IOException {
        TestingSimNode node = new TestingSimNode().start();
        node.createStream("S", "\"allow_msg_schedules\":true,\"subjects\":" + texts(SUBJECTS, i -> "s.key" + i));
        String[] schedule = {"Nats-Schedule", "@hourly", "Nats-Schedule-Target", "s.key" + (SUBJECTS - 1)};

        // The test's router compares each message with every subscription.
        long plain = work.of(() -> node.publish("s.key7", "x"));
        long scheduled = work.of(
                () -> assertThat(refusal(node.publish("s.key8", "x", schedule))).isEmpty());

        assertThat(scheduled - plain).isLessThan(SUBJECTS / 10);
    }

    @Test
    void veryManySourcesConnectAfterTheTurnThatCreatesThem() {
        TestingSimNode node = node();
        node.publish("s.key250", "x");

        node.create("T", "'sources':[" + join(251, i -> "{'name':'S','filter_subject':'s.key" + i + "'}") + "]");
        assertThat(node.stream("S").machine().consumerTable().byFilter().isEmpty())
                .isTrue();

        node.loop.advance(750_000_000L);
        assertThat(node.payloads("T")).containsExactly("x");
    }

    @Test
    void aLongSchedulePatternIsRefused() {
        TestingSimNode node = new TestingSimNode().start();
        node.createStream("S", "\"subjects\":[\"s.>\"],\"allow_msg_schedules\":true");
        IntFunction<JsonNode> publish = bytes -> node.publish(
                "s.a",
                "x",
                "Nats-Schedule",
                "0" + ",".repeat(bytes - 11) + " * * * * *",
                "Nats-Schedule-Target",
                "s.b");

        assertThat(refusal(publish.apply(1_024))).isEmpty();
        assertThat(publish.apply(1_025).at("/error/err_code").asInt()).isEqualTo(10189);
    }

    @Test
    void theConsumersOfAStreamShareABoundOnPositionsOfWildcards() {
        TestingSimNode node = node();
        IntFunction<String> filter =
                i -> "s." + Integer.toBinaryString(i | 256).replace("0", "a.").replace("1", "*.") + "z";
        for (int i = 0; i < 128; i++) {
            assertThat(refusal(put(node, "S", "c" + i, "\"filter_subject\":\"" + filter.apply(i) + "\"")))
                    .isEmpty();
        }

        assertThat(refusal(putFilters(node, "S", "new", 1, _ -> filter.apply(128))))
                .contains("maximum allowed is 128");
        assertThat(refusal(putFilters(node, "S", "known", 1, filter))).isEmpty();
        assertThat(refusal(putFilters(node, "S", "literal", 1, _ -> "s.a"))).isEmpty();
    }

    @Test
    void aWorkQueueRefusesTooManyComparisonsAndStillFindsAnOverlap() {
        TestingSimNode node = new TestingSimNode().start();
        node.createStream("Q", "\"subjects\":[\"q.>\"],\"retention\":\"workqueue\"");
        putFilters(node, "Q", "one", FILTERS, i -> "q.a.a.a.a.a.other" + i);

        assertThat(refusal(putFilters(node, "Q", "two", 64, i -> mixed("q", i))))
                .contains("too many comparisons");
        assertThat(putFilters(node, "Q", "two", FILTERS, i -> "q.*.a.a.a.a.other" + (i + FILTERS - 1))
                        .at("/error/err_code")
                        .asInt())
                .isEqualTo(10100);
    }

    @Test
    void aLargeBodyIsRefusedBeforeItIsRead() {
        String body = "{\"filter\":\"" + "x".repeat(JetStreamJson.MAX_REQUEST_BYTES) + "\"}";

        assertThat(refusal(node().api("STREAM.PURGE.S", body)))
                .contains("request is too large, maximum allowed is 1048576 bytes");
    }

    @Test
    void pagesOfLargeConfigurationsAreShortAndLeaveNothingOut() {
        TestingSimNode node = node();
        for (int i = 0; i < 5; i++) {
            String prefix = "t" + i + "x".repeat(200);
            putFilters(node, "S", "c" + i, SUBJECTS, k -> prefix + k);
            node.createStream("T" + i, "\"subjects\":" + texts(SUBJECTS, k -> prefix + k));
        }

        assertThat(pages(node, "CONSUMER.LIST.S", "consumers")).containsExactly("c0 c1 c2", "c3 c4");
        assertThat(pages(node, "STREAM.LIST", "streams")).containsExactly("S T0 T1 T2", "T3 T4");
    }

    /** Adds each page's limit to the offset, as the Java client does. */
    private static List<String> pages(TestingSimNode node, String request, String field) {
        List<String> pages = new ArrayList<>();
        for (int offset = 0, total = 1; offset < total; ) {
            JsonNode page = node.api(request, "{\"offset\":" + offset + "}");
            pages.add(page.path(field)
                    .valueStream()
                    .map(info -> info.at("/config/name").asText())
                    .collect(Collectors.joining(" ")));
            total = page.path("total").asInt();
            offset += page.path("limit").asInt();
        }
        return pages;
    }

    @Test
    void aStoredConsumerAboveTheBoundWorksAndCanBeDeclaredAgain() {
        TestingSimNode node = node();
        putFilters(node, "S", "c", 2, i -> "s.key" + i);
        StreamLeader stream = node.stream("S");
        ConsumerConfig large = stream.machine().consumer("c").config().toBuilder()
                .filterSubjects(IntStream.range(0, 2 * FILTERS)
                        .mapToObj(i -> "s.key" + i)
                        .toList())
                .build();
        ByteWriter record = new ByteWriter(512)
                .text("c")
                .text(ConsumerAction.UPDATE.wire())
                .varint(0)
                .block(JetStreamJson.write(large));
        node.loop.execute(
                () -> stream.group().propose(RecordType.CONSUMER_PUT, stream.id(), record.toBytes(), Waiter.NOBODY));
        node.publish("s.key19999", "x");
        node.checkpoint();
        node.crash();

        JsonNode again =
                put(node, "S", "c", "\"max_deliver\":3,\"filter_subjects\":" + texts(2 * FILTERS, i -> "s.key" + i));

        assertThat(again.at("/config/max_deliver").asInt()).as(refusal(again)).isEqualTo(3);
        assertThat(node.request("$JS.API.CONSUMER.MSG.NEXT.S.c", "").subject()).isEqualTo("s.key19999");
        assertThat(refusal(putFilters(node, "S", "c", 2 * FILTERS, i -> "s.other" + i)))
                .contains("too many filter subjects");
        assertThat(refusal(putFilters(node, "S", "c", 2 * FILTERS - 1, i -> "s.key" + (2 * FILTERS - 1 - i))))
                .as("fewer, and in another order")
                .isEmpty();
        assertThat(refusal(putFilters(node, "S", "c", 2, _ -> "s.key1"))).contains("overlap");
    }

    @Test
    void aRestoredStreamMayExceedTheBoundAndKeepsItsSubjectsInAnUpdate() {
        TestingSimNode node = node();
        IntFunction<StreamConfig> config = n -> node.stream("S").machine().config().toBuilder()
                .subjects(IntStream.range(0, n).mapToObj(i -> "s.key" + i).toList())
                .build();
        StreamConfigRules rules = new StreamConfigRules(node.options, node.limits, false);

        StreamConfig stored = rules.check(config.apply(4 * SUBJECTS), null, ListRules.BACKUP);

        assertThat(rules.checkUpdate(stored, stored.toBuilder().maxMsgs(5).build())
                        .subjects())
                .hasSize(4 * SUBJECTS);
        assertThat(rules.checkUpdate(stored, config.apply(2 * SUBJECTS)).subjects())
                .hasSize(2 * SUBJECTS);
        assertThatThrownBy(() -> rules.checkUpdate(config.apply(2 * SUBJECTS), config.apply(3 * SUBJECTS)))
                .hasMessageContaining("too many subjects");
        assertThatThrownBy(() -> rules.check(config.apply(4 * SUBJECTS + 1), null, ListRules.BACKUP))
                .hasMessageContaining("too many subjects");
    }

    @Test
    void createsThatComeAtOnceShareTheBoundOnPositionsOfWildcards() {
        TestingSimNode node = node();
        TestingSimNode.Inbox answers = node.inbox();
        for (int c = 0; c < 8; c++) {
            int first = 256 + c * ListRules.LAYOUTS;
            String filters = texts(
                    ListRules.LAYOUTS,
                    i -> "s."
                            + Integer.toBinaryString(first + i)
                                    .replace("0", "a.")
                                    .replace("1", "*.") + "z" + i);
            node.send(
                    "$JS.API.CONSUMER.CREATE.S.c" + c,
                    answers.subject,
                    "{\"stream_name\":\"S\",\"config\":{\"filter_subjects\":" + filters + "}}");
        }
        node.loop.runAll();

        assertThat(answers.messages)
                .hasSize(8)
                .filteredOn(answer -> answer.payload().contains("maximum allowed is 128"))
                .hasSize(4);
        assertThat(node.stream("S").machine().consumerTable().byFilter().layouts())
                .hasSize(128);
    }

    @Test
    void createsThatComeAtOnceShareTheBoundOnComparisons() {
        TestingSimNode node = new TestingSimNode().start();
        node.createStream("Q", "\"subjects\":[\"q.>\"],\"retention\":\"workqueue\"");
        putFilters(node, "Q", "first", 6_000, i -> "q.a.a.a.a.a.first" + i);
        TestingSimNode.Inbox answers = node.inbox();
        BiConsumer<String, String> create = (name, filters) -> node.send(
                "$JS.API.CONSUMER.CREATE.Q." + name,
                answers.subject,
                "{\"stream_name\":\"Q\",\"config\":{\"ack_policy\":\"explicit\",\"filter_subjects\":" + filters + "}}");
        for (int c = 0; c < 10; c++) {
            String prefix = "q.a.a.a.a.a.small" + c + "-";
            create.accept("small" + c, texts(50, i -> prefix + i));
        }
        // Each of its 31 positions of wildcards is compared with all 6,500 literals.
        create.accept("wild", texts(32, i -> mixed("q", i)));
        node.loop.runAll();

        assertThat(answers.messages)
                .hasSize(11)
                .filteredOn(answer -> answer.payload().contains("error"))
                .singleElement()
                .matches(answer -> answer.payload().contains("too many comparisons"));
        assertThat(refusal(putFilters(node, "Q", "wild", 31, i -> mixed("q", i))))
                .as("applied filters count once")
                .isEmpty();
    }

    @Test
    void mqttSessionsShareABoundOnPositionsOfWildcards() {
        TestingSimNode node = new TestingSimNode().start();
        TestingAttachment device = new TestingAttachment(node.hosts, node.loop::advance, "device");
        IntFunction<String> filter =
                i -> "t/" + Integer.toBinaryString(i | 256).replace("0", "a/").replace("1", "+/") + "z";
        List<Result<Long>> answers = new ArrayList<>();
        for (int first : List.of(0, 64, 128)) {
            device.session.subscribe(
                    IntStream.range(first, first + 64)
                            .mapToObj(i -> new TopicSubscription(filter.apply(i), 1, false, false, 0))
                            .toList(),
                    answers::add);
        }
        device.await(() -> answers.size() == 3);
        BiFunction<String, Integer, Result<Long>> subscribe = (topic, qos) -> device.result(
                done -> device.session.subscribe(List.of(new TopicSubscription(topic, qos, false, false, 0)), done));

        assertThat(answers)
                .filteredOn(Result.Failed.class::isInstance)
                .singleElement()
                .asString()
                .contains("at most 128 different positions");
        assertThat(subscribe.apply(filter.apply(200), 1)).isInstanceOf(Result.Failed.class);
        assertThat(subscribe.apply(filter.apply(200), 0)).isInstanceOf(Result.Done.class);
        assertThat(subscribe.apply(filter.apply(7) + "known", 1)).isInstanceOf(Result.Done.class);
        assertThat(subscribe.apply("literal", 1)).isInstanceOf(Result.Done.class);
    }
}

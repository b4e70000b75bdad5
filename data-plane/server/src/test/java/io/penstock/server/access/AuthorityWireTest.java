package io.penstock.server.access;

import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.bytes;
import static io.penstock.server.TestingSites.settle;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingSites;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Every way in which the broker sends to a subject that a user chose, against every subject that it acts on, over every link. */
@Tag("wire")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AuthorityWireTest {
    private static final String API = "$JS.hub.API.";
    private static final String ACK = "1.1.1.1.0";

    private static final List<String> COMMANDS = List.of(
            "$JS.API.STREAM.DELETE.ORDERS",
            "$JS.API.STREAM.PURGE.KV_prefs",
            "$JS.API.CONSUMER.DELETE.ORDERS.worker",
            "$JS.API.CONSUMER.MSG.NEXT.ORDERS.worker",
            "$JS.hub.API.STREAM.PURGE.ORDERS",
            "$JS.region-east.API.STREAM.PURGE.ORDERS",
            "$JS.edge.API.STREAM.PURGE.EDGE",
            "$JS.ACK.ORDERS.worker." + ACK,
            "$JS.ACK.API.$KV.ORDERS.worker." + ACK,
            "$JS.FC.ORDERS.worker.1",
            "$JS.SNAPSHOT.RESTORE.ORDERS.1",
            "$JS.REGION.CALL.nowhere",
            "$SYS.REQ.ACCOUNT.PING.CONNZ",
            "$SYS.REQ.MANAGE.EVENTS",
            "_INBOX._penstock.mqtt-refusals");

    private static final List<String> WRITES = List.of("orders.x", "$KV.prefs.x", "$JS.hub.API.$KV.prefs.x");

    /** Where the sender is. The streams to protect are on {@code e0} and the edge. Each place reads a stream of its own name. */
    enum Place {
        NODE("e0", "e0", "a", "a-reader"),
        PRESET("e1", "e1", "a", "a-preset"),
        ROUTE("e0", "e1", "a", "a-reader"),
        GATEWAY("e1", "w", "a", "a-reader"),
        LEAF("edge", "e1", "a", "a-reader"),
        IMPORT("e1", "e1", "b", "b-reader");

        final String readerNode;
        final String streamNode;
        final String account;
        final String reader;

        Place(String readerNode, String streamNode, String account, String reader) {
            this.readerNode = readerNode;
            this.streamNode = streamNode;
            this.account = account;
            this.reader = reader;
        }

        String subject(String inAccountA) {
            return this == IMPORT ? "a." + inAccountA : inAccountA;
        }
    }

    enum Way {
        API_ANSWER,
        DIRECT_GET,
        DIRECT_GET_STATUS,
        PULLED_MESSAGE,
        PULL_STATUS,
        ACK_CONFIRMATION,
        PUBLISH_ACK,
        SYSTEM_ANSWER,
        TRACE_EVENT,
        RESPONDER,
        SNAPSHOT,
        PUSHED_MESSAGE,
        HEARTBEAT,
        OWNERS_PUSHED_MESSAGE,
        OWNERS_REPUBLISH,
        OWNERS_SCHEDULE;

        boolean isOwners() {
            return name().startsWith("OWNERS");
        }
    }

    private final Map<Place, TestingClient> readers = new EnumMap<>(Place.class);
    private final Map<Place, TestingClient> owners = new EnumMap<>(Place.class);
    private final Queue<String> heard = new ConcurrentLinkedQueue<>();
    private TestingLinkedTenant tenant;
    private TestingClient owner;
    private TestingClient edge;
    private int names;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        tenant = new TestingLinkedTenant(directory);
        tenant.start(reads());
        owner = tenant.connect("e0", "a");
        edge = tenant.connect("edge", "");
        for (Place place : Place.values()) {
            owners.put(place, tenant.connect(place.streamNode, place.account));
            readers.put(place, tenant.connect(place.readerNode, place.reader));
        }
        awaitRegions();
        owner.stream("ORDERS", "'subjects':['orders.>'],'placement':{'tags':['e0']}");
        owner.stream("KV_prefs", "'subjects':['$KV.prefs.>'],'placement':{'tags':['e0']}");
        edge.stream("EDGE", "'subjects':['edge.>']");
        owner.publish("orders.1", 1, 2);
        owner.publish("$KV.prefs.1", 1, 1);
        edge.publish("edge.1", 1, 1);
        owner.consumer("ORDERS", "worker", "'ack_wait':3600000000000");
        pull(owner, "ORDERS.worker");
        // A management connection also hears the subjects that tenants cannot.
        Connection spy = tenant.connect("e0", "management").nats();
        COMMANDS.forEach(
                subject -> spy.createDispatcher(_ -> heard.add(subject)).subscribe(subject));
        spy.flush(PATIENCE);
        for (Place place : Place.values()) {
            owners.get(place).stream(place.name(), source(place, ""));
            owners.get(place).nats().request("in." + place + ".empty", null, PATIENCE);
            Connection responder = tenant.connect(place.streamNode, place.account + "-responder")
                    .nats();
            responder
                    .createDispatcher(request -> responder.publish(request.getReplyTo(), null))
                    .subscribe("ask." + place);
            settle(readers.get(place).nats(), responder);
            readers.get(place == Place.LEAF ? Place.NODE : place).await("STREAM.INFO." + place, "/state/messages", 1);
        }
    }

    private void awaitRegions() throws Exception {
        for (TestingClient client : owners.values()) {
            for (String region : List.of("east", "west")) {
                TestingSites.await(
                        region,
                        () -> client.request("$JS.region-" + region + ".API.INFO", null, "", PATIENCE)
                                .has("streams"));
            }
        }
    }

    /** More than all read-only presets together allow on a stream. */
    private static List<String> reads() {
        List<String> reads = new ArrayList<>(
                List.of("in.>", "ask.>", "a.ask.>", "probe.>", "control.>", "a.control.>", "$SYS.REQ.USER.INFO"));
        for (Place place : Place.values()) {
            reads.add("$JS.ACK." + place + ".>");
            for (String request : List.of(
                    "STREAM.INFO.@",
                    "STREAM.SNAPSHOT.@",
                    "DIRECT.GET.@.>",
                    "CONSUMER.*.@.>",
                    "CONSUMER.MSG.NEXT.@.*")) {
                reads.add(API + request.replace("@", place.name()));
                reads.add("$JS.API." + request.replace("@", place.name()));
            }
        }
        return reads;
    }

    private static String source(Place place, String more) {
        return "'subjects':['in.%s.>'],'allow_direct':true,'allow_msg_schedules':true,'placement':{'tags':['%s']}%s"
                .formatted(place, place.streamNode, more);
    }

    @AfterAll
    void stop() {
        tenant.close();
    }

    static Stream<Arguments> table() {
        return Stream.of(Place.values())
                .flatMap(place -> Stream.of(Way.values())
                        // The edge answers these itself, and the link's permissions bound what it sends.
                        .filter(way -> place != Place.LEAF || (way != Way.SYSTEM_ANSWER && way != Way.TRACE_EVENT))
                        .map(way -> Arguments.of(place, way)));
    }

    @ParameterizedTest
    @MethodSource("table")
    void whatTheBrokerSendsIsNoCommandAndWritesOnlyForAnOwner(Place place, Way way) throws Exception {
        List<String> before = state();
        heard.clear();
        List<String> targets = new ArrayList<>(COMMANDS);
        if (!way.isOwners()) {
            targets.addAll(WRITES);
            // The edge has no users, so its own clients may write there.
            if (place != Place.LEAF) {
                targets.add("edge.x");
            }
        }
        String control = "control." + ++names;
        Subscription arrival = owner.nats().subscribe(control);
        settle(owners.get(place == Place.IMPORT ? Place.ROUTE : place).nats(), owner.nats());
        targets.add(control);

        for (String target : targets) {
            send(place, way, place.subject(target));
        }

        TestingSites.await("this way reaches an ordinary subscriber", () -> arrival.getPendingMessageCount() > 0);
        settle(owner.nats(), edge.nats());
        assertThat(state()).isEqualTo(before);
        assertThat(heard).isEmpty();
        arrival.unsubscribe();
        // Streams refuse the headers of another stream's scheduled message.
        if (way.isOwners() && way != Way.OWNERS_SCHEDULE) {
            long stored = lastOrder();
            send(place, way, place.subject("orders.allowed"));
            owner.await("STREAM.INFO.ORDERS", "/state/last_seq", stored + 1);
        }
    }

    private void send(Place place, Way way, String target) throws Exception {
        TestingClient reader = readers.get(place);
        String name = "c" + ++names;
        String empty = "in." + place + ".empty";
        String push = "'deliver_subject':'" + target + "',";
        switch (way) {
            case API_ANSWER -> ask(reader, API + "STREAM.INFO." + place, target, "");
            case DIRECT_GET -> ask(reader, API + "DIRECT.GET." + place + "." + empty, target, "");
            case DIRECT_GET_STATUS -> ask(reader, API + "DIRECT.GET." + place + ".none", target, "");
            case PULLED_MESSAGE, PULL_STATUS -> {
                consumer(reader, place, name, way == Way.PULL_STATUS ? "'deliver_policy':'new'," : "");
                ask(reader, API + "CONSUMER.MSG.NEXT." + place + "." + name, target, "{\"batch\":1,\"no_wait\":true}");
            }
            case ACK_CONFIRMATION -> {
                consumer(reader, place, name, "");
                ask(reader, pull(reader, place + "." + name), target, "+ACK");
            }
            case PUBLISH_ACK -> ask(reader, "in." + place + ".other", target, "");
            case SYSTEM_ANSWER -> ask(reader, "$SYS.REQ.USER.INFO", target, "");
            case TRACE_EVENT ->
                reader.nats().publish("probe.traced", new Headers().put("Nats-Trace-Dest", target), null);
            case RESPONDER -> ask(reader, "ask." + place, target, "");
            case SNAPSHOT -> snapshot(place, target);
            case PUSHED_MESSAGE -> consumer(reader, place, name, push);
            case HEARTBEAT ->
                consumer(reader, place, name, push + "'deliver_policy':'new','idle_heartbeat':500000000,");
            case OWNERS_PUSHED_MESSAGE -> consumer(owners.get(place), place, name, push);
            case OWNERS_REPUBLISH, OWNERS_SCHEDULE -> republish(place, target, way == Way.OWNERS_SCHEDULE);
        }
    }

    /** Pulls one message and returns its ack subject. */
    private static String pull(TestingClient client, String consumer) throws InterruptedException {
        Subscription inbox = client.nats().subscribe(client.nats().createInbox());
        ask(client, API + "CONSUMER.MSG.NEXT." + consumer, inbox.getSubject(), "1");
        return inbox.nextMessage(PATIENCE).getReplyTo();
    }

    private static void ask(TestingClient client, String subject, String reply, String body) {
        client.nats().publish(subject, reply, bytes(body));
    }

    /** Asks for a consumer of the one empty message, which as a command would delete, purge or acknowledge. */
    private static JsonNode consumer(TestingClient client, Place place, String name, String settings) {
        String all = settings + "'ack_wait':3600000000000,'filter_subject':'in." + place + ".empty'";
        return client.request(
                API + "CONSUMER.CREATE." + place + "." + name,
                null,
                TestingClient.consumerRequest(place.name(), name, all),
                PATIENCE);
    }

    /** A snapshot begins when its subject has a subscriber, and an account may run only a few at once. */
    private void snapshot(Place place, String target) throws Exception {
        Connection listener = owners.get(place).nats();
        Subscription chunks = listener.subscribe(target);
        Subscription done = listener.subscribe("$JS.EVENT.ADVISORY.STREAM.SNAPSHOT_COMPLETE." + place);
        listener.flush(PATIENCE);
        String body = "{'deliver_subject':'" + target + "','no_consumers':true}";
        if (!readers.get(place)
                .request(API + "STREAM.SNAPSHOT." + place, null, body, PATIENCE)
                .has("error")) {
            assertThat(done.nextMessage(PATIENCE)).isNotNull();
        }
        chunks.unsubscribe();
        done.unsubscribe();
    }

    private void republish(Place place, String target, boolean scheduled) throws Exception {
        TestingClient client = owners.get(place);
        String subject = "in." + place + ".again";
        String republish = ",'republish':{'src':'%s','dest':'%s'}".formatted(subject, target);
        client.ask("STREAM.UPDATE." + place, "{'name':'" + place + "'," + source(place, republish) + "}");
        if (scheduled) {
            Headers due = new Headers()
                    .put("Nats-Schedule", "@at 2020-01-01T00:00:00Z")
                    .put("Nats-Schedule-Target", subject);
            long sequence = client.request("in." + place + ".schedule", due, "", PATIENCE)
                    .required("seq")
                    .asLong();
            client.await("STREAM.INFO." + place, "/state/last_seq", sequence + 1);
        } else {
            client.nats().request(subject, null, PATIENCE);
        }
    }

    private long lastOrder() {
        return owner.require("STREAM.INFO.ORDERS", "").at("/state/last_seq").asLong();
    }

    private List<String> state() {
        // A refused write is answered after all earlier writes to its stream.
        Headers refused = new Headers().put("Nats-Expected-Last-Sequence", "999999");
        owner.request("orders.1", refused, "", PATIENCE);
        owner.request("$KV.prefs.1", refused, "", PATIENCE);
        edge.request("edge.1", refused, "", PATIENCE);
        JsonNode worker = owner.require("CONSUMER.INFO.ORDERS.worker", "");
        return List.of(
                owner.require("STREAM.INFO.ORDERS", "").get("state").toString(),
                owner.require("STREAM.INFO.KV_prefs", "").get("state").toString(),
                edge.require("STREAM.INFO.EDGE", "").get("state").toString(),
                worker.at("/delivered/consumer_seq") + " delivered, " + worker.get("num_ack_pending") + " pending");
    }

    @Test
    void aReaderIsToldWhichPermissionItsDeliverSubjectNeeds() {
        assertThat(consumer(readers.get(Place.PRESET), Place.ROUTE, "told", "'deliver_subject':'orders.x',")
                        .at("/error/description")
                        .asText())
                .isEqualTo("the deliver subject needs the permission to subscribe or publish to orders.x");
    }

    @Test
    void aReaderGetsNothingSentToAnotherUsersInbox() throws Exception {
        Subscription inbox = owner.nats().subscribe("_INBOX_bob.>");
        Subscription arrival = owner.nats().subscribe("control.inbox");
        settle(readers.get(Place.PRESET).nats(), owner.nats());
        for (Way way : List.of(Way.DIRECT_GET, Way.PUSHED_MESSAGE)) {
            send(Place.PRESET, way, "_INBOX_bob.1");
            send(Place.PRESET, way, arrival.getSubject());
            assertThat(arrival.nextMessage(PATIENCE)).isNotNull();
        }
        assertThat(inbox.getPendingMessageCount()).isZero();
    }

    @Test
    void aReaderCannotRemoveTheMarkOfItsConsumer() {
        for (String metadata : List.of("", "'metadata':{'team':'a'},")) {
            JsonNode info = consumer(
                    readers.get(Place.NODE), Place.ROUTE, "marked", metadata + "'deliver_subject':'orders.x',");
            assertThat(info.at("/config/metadata/_nats.deliver.unstored").asText())
                    .isEqualTo("true");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE", "ROUTE", "GATEWAY"})
    void aRespondersAnswerIsStoredForARequesterWhoMayWriteThere(Place place) {
        long stored = lastOrder();
        ask(owner, "ask." + place, "orders.answer", "");
        owner.await("STREAM.INFO.ORDERS", "/state/last_seq", stored + 1);
    }

    @Test
    void anImportedServicesAnswerIsStoredOnlyForARequesterWhoMayWriteThere() throws Exception {
        TestingClient importer = owners.get(Place.IMPORT);
        importer.stream("ANSWERS", "'subjects':['answers.>'],'placement':{'tags':['e0']}");
        Subscription answers = importer.nats().subscribe("answers.>");
        importer.nats().flush(PATIENCE);
        ask(readers.get(Place.IMPORT), "a.ask.NODE", "answers.reader", "");
        assertThat(answers.nextMessage(PATIENCE)).isNotNull();
        ask(importer, "a.ask.NODE", "answers.owner", "");
        assertThat(importer.read("ANSWERS", 1).getFirst().getSubject()).isEqualTo("answers.owner");
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE", "ROUTE", "GATEWAY"})
    void aResponsePermissionAcknowledgesDeliveries(Place place) throws Exception {
        String name = "acked" + place;
        consumer(owner, Place.NODE, name, "'deliver_subject':'ask." + place + "',");
        owner.await("CONSUMER.INFO.NODE." + name, "/ack_floor/consumer_seq", 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEAF", "IMPORT"})
    void aForeignConsumerOfTheSameNameGetsNoJobAcknowledgedByAResponder(Place place) throws Exception {
        List<String> before = state();
        TestingClient other = place == Place.LEAF ? edge : owners.get(place);
        Subscription acks = owner.nats().subscribe("$JS.ACK.ORDERS.>");
        owner.nats().flush(PATIENCE);
        other.stream("ORDERS", "'subjects':['probe.twin']");
        other.publish("probe.twin", 1, 1);
        other.consumer("ORDERS", "worker", "'deliver_subject':'" + place.subject("ask.NODE") + "'");

        assertThat(acks.nextMessage(PATIENCE)).isNotNull();
        assertThat(state()).isEqualTo(before);
        if (place == Place.LEAF) {
            edge.await("CONSUMER.INFO.ORDERS.worker", "/ack_floor/consumer_seq", 1);
        }
        other.require("STREAM.DELETE.ORDERS", "");
    }

    @Test
    void aSourceTakesNothingFromAReadersConsumerOfTheSameName() throws Exception {
        owner.stream("JOBS", "'subjects':['jobs'],'retention':'workqueue'");
        owner.require(
                "CONSUMER.CREATE.JOBS.d",
                "{'stream_name':'JOBS','config':{'durable_name':'d','deliver_subject':'news','ack_policy':'flow_control'}}");
        owner.stream(
                "DONE",
                "'sources':[{'name':'JOBS','consumer':{'name':'d','deliver_subject':'news'}}],'placement':{'tags':['e0']}");
        owner.await("CONSUMER.INFO.JOBS.d", "/push_bound", true);
        Subscription news = owner.nats().subscribe("news");
        owner.nats().flush(PATIENCE);

        consumer(readers.get(Place.ROUTE), Place.ROUTE, "d", "'deliver_subject':'news',");
        TestingSites.await(
                "the reader's delivery",
                () -> news.nextMessage(PATIENCE).getSubject().equals("in.ROUTE.empty"));
        owner.publish("jobs", 1, 3);

        assertThat(owner.texts("DONE", 3)).containsExactly("1", "2", "3");
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE", "ROUTE", "GATEWAY"})
    void aMirrorPassesFlowControl(Place place) throws Exception {
        TestingClient client = owners.get(place);
        client.stream(
                "BULK" + place,
                "'subjects':['bulk.%s'],'placement':{'tags':['%s']}".formatted(place, place.streamNode));
        for (int i = 0; i < 20; i++) {
            client.nats().request("bulk." + place, new byte[500_000], PATIENCE);
        }
        owner.stream("MIRROR" + place, "'mirror':{'name':'BULK" + place + "'},'placement':{'tags':['e0']}");
        owner.awaitMessages("MIRROR" + place, 20);
    }

    @Test
    void anImportersOwnerHasDeliveriesStored() {
        long stored = lastOrder();
        String body = TestingClient.consumerRequest(
                "NODE", "imported", "'deliver_subject':'orders.x','filter_subject':'in.NODE.empty','max_deliver':1");
        owners.get(Place.IMPORT).request("a.$JS.API.CONSUMER.CREATE.NODE.imported", null, body, PATIENCE);
        owner.await("STREAM.INFO.ORDERS", "/state/last_seq", stored + 1);
    }

    @Test
    void aScheduleNeedsThePermissionsForItsTargetAndSource() throws Exception {
        Connection user = readers.get(Place.PRESET).nats();
        Subscription accepted = owner.nats().subscribe("control.schedule");
        settle(user, owner.nats());
        for (String subject : List.of("orders.x", "control.x")) {
            for (String header : List.of("Nats-Schedule-Target", "Nats-Schedule-Source")) {
                user.publish("control.schedule", new Headers().put(header, subject), bytes(subject));
            }
        }
        settle(user, owner.nats());
        assertThat(TestingSites.received(accepted)).containsExactly("control.x", "control.x");
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE", "GATEWAY", "IMPORT"})
    void aPublisherRemovesNoMessagesOfOtherSubjects(Place place) throws Exception {
        String name = "SHARED" + place;
        String own = "control.shared." + place;
        String others = "private." + place;
        owner.stream(
                name,
                "'subjects':['%s','%s.*'],'allow_msg_schedules':true,'placement':{'cluster':'%s'}"
                        .formatted(own, others, place == Place.GATEWAY ? "west" : "east"));
        Headers later = new Headers()
                .put("Nats-Schedule", "@at 2099-01-01T00:00:00Z")
                .put("Nats-Schedule-Target", others + ".due");
        owner.request(others + ".schedule", later, "", PATIENCE).required("seq");
        Headers all = new Headers().put("Nats-Rollup", "ALL");
        Headers cancel = new Headers().put("Nats-Schedule-Next", "purge").put("Nats-Scheduler", others + ".schedule");
        TestingClient user = readers.get(place);
        user.nats().publish(place.subject(own), all, null);
        user.nats().publish(place.subject(own), cancel, null);
        assertThat(user.request(place.subject(own), new Headers().put("Nats-Rollup", "sub"), "", PATIENCE)
                        .path("seq")
                        .asLong())
                .isEqualTo(2);
        owner.await("STREAM.INFO." + name, "/state/messages", 2);
        owners.get(place).request(place.subject(own), all, "", PATIENCE).required("seq");
        owner.await("STREAM.INFO." + name, "/state/messages", 1);
    }

    @Test
    void aPublisherOfAllSubjectsOfAStreamRollsItUp() throws Exception {
        owner.stream("WHOLE", "'subjects':['control.whole.*'],'allow_rollup_hdrs':true,'placement':{'tags':['e0']}");
        owner.publish("control.whole.a", 1, 3);
        readers.get(Place.NODE)
                .request("control.whole.b", new Headers().put("Nats-Rollup", "all"), "", PATIENCE)
                .required("seq");
        owner.await("STREAM.INFO.WHOLE", "/state/messages", 1);
    }

    @Test
    void anEdgeSiteReadsThroughCustomPrefixes() throws Exception {
        Subscription inbox = edge.nats().subscribe("custom.inbox");
        ask(edge, API + "STREAM.INFO.LEAF", inbox.getSubject(), "");
        assertThat(inbox.nextMessage(PATIENCE).getData()).asString().contains("in.LEAF.");
        ask(edge, API + "DIRECT.GET.LEAF.none", inbox.getSubject(), "");
        assertThat(inbox.nextMessage(PATIENCE).getStatus().getCode()).isEqualTo(404);
        edge.stream(
                "CUSTOM",
                "'mirror':{'name':'LEAF','filter_subject':'in.LEAF.empty','external':{'api':'$JS.hub.API','deliver':'custom'}}");
        edge.await("STREAM.INFO.CUSTOM", "/state/messages", 1);
    }

    @Test
    void aSourceNeitherResetsNorAcknowledgesForAWorker() {
        List<String> before = state();
        owner.stream("COPY", "'sources':[{'name':'ORDERS','consumer':{'name':'worker','deliver_subject':'copy'}}]");
        TestingSites.await(
                "the source gives up",
                () -> owner.attempt("STREAM.INFO.COPY").at("/sources/0").has("error"));
        assertThat(state()).isEqualTo(before);
        owner.require("STREAM.DELETE.COPY", "");

        String acking =
                "{'name':'COPY','mirror':{'name':'X','external':{'api':'$JS.ACK.a.b.ORDERS.worker." + ACK + "'}}}";
        assertThat(owner.ask("STREAM.CREATE.COPY", acking)
                        .at("/error/description")
                        .asText())
                .contains("is reserved");
    }
}

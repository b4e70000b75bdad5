package io.penstock.server.access;

import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.settle;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingSites;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deliveries and imported messages leave the other subjects of the stream that stores them alone. */
@Tag("wire")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ForeignWritesWireTest {
    private static final String PLACED = ",'placement':{'tags':['e1']}";
    private static final String ROLLUPS = ",'allow_rollup_hdrs':true";

    private TestingLinkedTenant tenant;
    private TestingClient owner;
    private TestingClient other;
    private TestingClient edge;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        tenant = new TestingLinkedTenant(directory);
        tenant.start(List.of(
                "probe.>",
                "mine.>",
                "a.service",
                "$JS.API.CONSUMER.>",
                "$JS.hub.API.CONSUMER.>",
                "$JS.FC.>",
                "$JS.ACK.>"));
        owner = tenant.connect("e1", "a");
        other = tenant.connect("e1", "b");
        edge = tenant.connect("edge", "");
        for (TestingClient client : List.of(owner, other)) {
            for (String region : List.of("east", "west")) {
                TestingSites.await(
                        region,
                        () -> client.request("$JS.region-" + region + ".API.INFO", null, "", PATIENCE)
                                .has("streams"));
            }
        }
    }

    @AfterAll
    void stop() {
        tenant.close();
    }

    private static Headers rollup() {
        return new Headers().put("Nats-Rollup", "all");
    }

    private Subscription listen(String subject) throws Exception {
        Subscription subscription = owner.nats().subscribe(subject);
        settle(edge.nats(), owner.nats());
        return subscription;
    }

    @Test
    void aPublishersDeliveriesAreStoredOnlyInAStreamThatItMayEmpty() throws Exception {
        owner.stream("OWN", "'subjects':['mine.own']" + ROLLUPS + PLACED);
        owner.stream("WHOLE", "'subjects':['mine.whole']" + ROLLUPS + PLACED);
        owner.stream("PART", "'subjects':['mine.part','theirs']" + ROLLUPS + PLACED);
        owner.publish("theirs", 1, 1);
        TestingClient user = tenant.connect("e0", "a-preset");
        Subscription delivered = listen("mine.part");
        owner.request("mine.own", rollup(), "", PATIENCE).required("seq");

        user.consumer("OWN", "part", "'deliver_subject':'mine.part'");
        assertThat(delivered.nextMessage(PATIENCE)).isNotNull();
        user.consumer("OWN", "whole", "'deliver_subject':'mine.whole'");

        owner.awaitMessages("WHOLE", 1);
        owner.publish("theirs", 2, 2);
        assertThat(owner.texts("PART", 2)).containsExactly("1", "2");
    }

    @ParameterizedTest
    @CsvSource({"HUB, feed.shared.hub, ''", "EDGE_STREAM, feed.shared.edge, ''", "EDGE_SERVICE, service, a."})
    void anotherAccountsRollupEmptiesNoStream(String name, String subject, String prefix) throws Exception {
        boolean hub = name.equals("HUB");
        TestingClient holder = hub ? owner : edge;
        holder.stream(name, "'subjects':['%s','%s']".formatted(subject, name) + ROLLUPS + (hub ? PLACED : ""));
        holder.publish(name, 1, 1);
        settle(owner.nats(), edge.nats());
        TestingClient sender = prefix.isEmpty() ? other : tenant.connect("e1", "b-reader");

        sender.nats().publish(prefix + subject, rollup(), null);
        sender.nats().publish(prefix + subject, null);

        holder.await("STREAM.INFO." + name, "/state/messages", 2);
        assertThat(holder.read(name, 2)).extracting(Message::getSubject).containsExactly(name, subject);
    }

    @Test
    void anExportersDeliveryDoesNotPassForTheImportersOwnMessage() throws Exception {
        owner.stream("FEED", "'subjects':['feed.*.news.*']" + PLACED);
        listen("feed.shared.news.in");
        other.stream("OUT", "'subjects':['feed.private.news.1','feed.shared.news.1','elsewhere']" + PLACED);
        other.publish("feed.private.news.1", 1, 1);
        other.publish("elsewhere", 2, 2);
        other.publish("feed.shared.news.1", 3, 3);

        other.consumer("OUT", "push", "'deliver_subject':'feed.shared.news.in'");

        assertThat(owner.texts("FEED", 3)).containsExactly("3", "2", "3");
    }

    @ParameterizedTest
    @CsvSource({
        "PUSH_NEAR, e1, _INBOX.a",
        "PUSH_FAR, e0, control.b",
        "NEXT, e0, control.e",
        "PULL_NEAR, e1, control.c",
        "PULL_FAR, e0, _INBOX.d"
    })
    void anEdgeSitesSourceTakesNothingFromAReadersConsumerOfTheSameName(String jobs, String node, String subject)
            throws Exception {
        String own = "OWN_" + jobs;
        owner.stream(jobs, "'retention':'workqueue'" + PLACED);
        owner.stream(own, "'placement':{'tags':['" + node + "']}");
        owner.publish(own, 8, 9);
        String named = "'deliver_subject':'" + subject + "'";
        owner.require(
                "CONSUMER.CREATE." + jobs + ".d",
                "{'stream_name':'%s','config':{'durable_name':'d','ack_policy':'flow_control',%s}}"
                        .formatted(jobs, named));
        edge.stream(
                jobs,
                "'sources':[{'name':'%s','external':{'api':'$JS.hub.API'},'consumer':{'name':'d',%s}}]"
                        .formatted(jobs, named));
        owner.await("CONSUMER.INFO." + jobs + ".d", "/push_bound", true);
        edge.nats().subscribe(subject, "audit");
        settle(owner.nats(), edge.nats());
        Subscription delivered = listen(subject);
        // The source expects the second delivery next, which is the one that an ack can pull.
        owner.publish(jobs, 1, 1);
        edge.awaitMessages(jobs, 1);
        TestingClient reader = tenant.connect("e0", "a-preset");

        if (jobs.startsWith("PUSH")) {
            reader.consumer(own, "d", named);
        } else if (jobs.equals("NEXT")) {
            reader.consumer(own, "d", "'max_deliver':1");
            Subscription inbox = reader.nats().subscribe(reader.nats().createInbox());
            reader.nats().publish("$JS.API.CONSUMER.MSG.NEXT." + own + ".d", inbox.getSubject(), (byte[]) null);
            reader.nats()
                    .publish(
                            inbox.nextMessage(PATIENCE).getReplyTo(),
                            subject,
                            "+NXT".getBytes(StandardCharsets.US_ASCII));
        } else {
            reader.consumer(own, "d", "'max_deliver':1");
            reader.nats().publish("$JS.API.CONSUMER.MSG.NEXT." + own + ".d", subject, new byte[] {'2'});
        }
        TestingSites.await(
                "the reader's delivery",
                () -> TestingClient.text(delivered.nextMessage(PATIENCE)).equals("9"));

        owner.publish(jobs, 2, 3);
        assertThat(edge.texts(jobs, 3)).containsExactly("1", "2", "3");
    }

    @Test
    void anotherUsersEdgeSiteReceivesAndAcknowledgesAReadersDeliveries() throws Exception {
        owner.stream("MOVED", "'retention':'workqueue'" + PLACED);
        owner.publish("MOVED", 1, 1);
        tenant.connect("e0", "a-preset").consumer("MOVED", "d", "'deliver_subject':'_INBOX.moved'");
        Message foreign = edge.nats().subscribe("_INBOX.moved").nextMessage(PATIENCE);
        assertThat(foreign.metaData().deliveredCount()).isEqualTo(2);
        foreign.ack();
        owner.await("STREAM.INFO.MOVED", "/state/messages", 0);
    }

    @Test
    void aSourceCopiesFromAConsumerWhoseCreatorMayPublishToItsSubject() throws Exception {
        owner.stream("NAMED", "'placement':{'tags':['e0']}");
        owner.publish("NAMED", 1, 2);
        String named = "'deliver_subject':'mine.named'";
        tenant.connect("e0", "a-preset")
                .require(
                        "CONSUMER.CREATE.NAMED.d",
                        "{'stream_name':'NAMED','config':{'durable_name':'d','ack_policy':'flow_control'," + named
                                + "}}");
        owner.stream("NAMED_COPY", "'sources':[{'name':'NAMED','consumer':{'name':'d'," + named + "}}]" + PLACED);
        assertThat(owner.texts("NAMED_COPY", 2)).containsExactly("1", "2");
    }

    @Test
    void aPublishersDeliveriesDoNotEmptyAnEdgeSitesStream() throws Exception {
        owner.stream("ROLLED", "'subjects':['mine.rolled']" + ROLLUPS + PLACED);
        owner.request("mine.rolled", rollup(), "", PATIENCE).required("seq");
        edge.stream("SITE", "'subjects':['mine.site','site']" + ROLLUPS);
        edge.publish("site", 1, 1);
        Subscription delivered = edge.nats().subscribe("mine.site");
        settle(owner.nats(), edge.nats());

        tenant.connect("e0", "a-preset").consumer("ROLLED", "push", "'deliver_subject':'mine.site'");

        assertThat(delivered.nextMessage(PATIENCE)).isNotNull();
        owner.nats().publish("site", "2".getBytes(StandardCharsets.US_ASCII));
        assertThat(edge.texts("SITE", 2)).containsExactly("1", "2");
    }

    @Test
    void anEdgeSitesDeliveriesDoNotEmptyAnotherSitesStream() throws Exception {
        tenant.startEdge("edge2", 2);
        TestingClient second = tenant.connect("edge2", "");
        second.stream("SECOND", "'subjects':['mine.second','second']" + ROLLUPS);
        second.publish("second", 1, 1);
        Subscription delivered = second.nats().subscribe("mine.second");
        settle(owner.nats(), second.nats());
        edge.stream("FIRST", "'subjects':['mine.first']" + ROLLUPS);
        edge.request("mine.first", rollup(), "", PATIENCE).required("seq");
        edge.consumer("FIRST", "push", "'deliver_subject':'mine.second'");
        assertThat(delivered.nextMessage(PATIENCE)).isNotNull();
        owner.nats().publish("second", "2".getBytes(StandardCharsets.US_ASCII));
        assertThat(second.texts("SECOND", 2)).containsExactly("1", "2");
    }

    @Test
    void anEdgeSitesFiredScheduleReachesSubscribers() throws Exception {
        Subscription ticks = listen("mine.tick");
        edge.stream(
                "TIMER",
                "'subjects':['timer.*'],'allow_msg_schedules':true,'republish':{'src':'timer.due','dest':'mine.tick'}");
        Headers due =
                new Headers().put("Nats-Schedule", "@at 2020-01-01T00:00:00Z").put("Nats-Schedule-Target", "timer.due");
        edge.request("timer.once", due, "", PATIENCE).required("seq");

        Message tick = ticks.nextMessage(PATIENCE);
        assertThat(tick).isNotNull();
        tenant.connect("e1", "a-preset").nats().publish("mine.tick", tick.getHeaders(), null);
        assertThat(ticks.nextMessage(PATIENCE)).isNotNull();
    }

    @Test
    void aLinkLosesAReplySubjectThatItMayNeitherPublishNorSubscribeTo() throws Exception {
        Subscription requests = listen("mine.ask");
        edge.nats().publish("mine.ask", "closed.reply", null);
        edge.nats().publish("mine.ask", "open.reply", null);
        assertThat(requests.nextMessage(PATIENCE).getReplyTo()).isNull();
        assertThat(requests.nextMessage(PATIENCE).getReplyTo()).isEqualTo("open.reply");
    }
}

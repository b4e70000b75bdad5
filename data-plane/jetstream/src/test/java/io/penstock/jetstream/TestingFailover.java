package io.penstock.jetstream;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingRegions.Client;
import io.penstock.jetstream.TestingRegions.Region;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.state.StreamMachine;
import java.util.List;

/** Three regions. The origin is in the west, and its failover mirror M in the east. */
public abstract class TestingFailover {
    public static final String FAILOVER = "'metadata':{'penstock.failover':'true'}";

    public final TestingRegions regions = new TestingRegions("east", "north", "west");
    public final Region eastRegion = regions.get(0);
    public final Region westRegion = regions.get(2);
    public final Client east = eastRegion.a;
    public final Client north = regions.get(1).a;
    public final Client west = westRegion.a;

    public static String mirrorOf(String origin) {
        return "'mirror':{'name':'" + origin + "'}," + FAILOVER;
    }

    public void mirrored(String origin, String more) {
        west.stream(origin, "'subjects':['s.>'],'allow_direct':true" + more);
        east.stream("M", mirrorOf(origin));
        settle();
    }

    /** Turns a plain mirror into a standby, which then has messages from before its first cut. */
    public void makeStandby(String mirror, String origin, String more) {
        east.ok("STREAM.UPDATE." + mirror, config(mirror, mirrorOf(origin) + more));
        settle();
    }

    /** Makes the mirrored work queue S with the consumer c and the job 1. */
    public void queueWithOneJob() {
        mirrored("S", ",'retention':'workqueue'");
        west.consumer("S", "c", "");
        publish(west, 1, 1);
        settle();
    }

    /** Makes the consumer through which {@link #sourceThroughConsumer} reads. */
    public void sourceConsumer(String stream, String filter) {
        String consumer =
                "'durable_name':'out','ack_policy':'flow_control','deliver_subject':'from.%s','filter_subject':'%s'"
                        .formatted(stream, filter);
        west.ok("CONSUMER.CREATE." + stream + ".out", "{'stream_name':'" + stream + "','config':{" + consumer + "}}");
    }

    public static String sourceThroughConsumer(String stream) {
        return ",'sources':[{'name':'%s','consumer':{'name':'out','deliver_subject':'from.%s'}}]"
                .formatted(stream, stream);
    }

    public void settle() {
        regions.run(3 * SECOND);
    }

    /** Lets the request that waits at the origin end first. */
    public void deafen(String origin) {
        regions.gateways.deaf.add(origin);
        regions.run(32 * SECOND);
    }

    public void failOver() {
        regions.cut(westRegion);
        east.ok("STREAM.PROMOTE.M", "");
    }

    /** For an origin S with the undelivered job 1. The west's clients keep asking, so that they meet even a short gap in the check. */
    public void assertOriginDoesNotServeFor(int millis) {
        for (int i = 0; i < millis; i += 5) {
            west.send("s.a", "late");
            west.send("$JS.API.CONSUMER.MSG.NEXT.S.c", "{'batch':1,'no_wait':true}");
            regions.run(SECOND / 200);
        }
        assertThat(payloads(westRegion, "S")).containsExactly("1");
        assertThat(machine(westRegion, "S").consumer("c").deliveredConsumer()).isZero();
    }

    /** Stops the west's node and cuts it off. Its control loop wakes a little later than the others. */
    public void freezeWest(long nanos) {
        for (int loop = 0; loop <= TestingLoops.GROUP_LOOPS; loop++) {
            westRegion.loops.stall(loop, loop == 0 ? nanos + SECOND / 20 : nanos);
        }
        regions.gateways.cut("west");
    }

    /** Makes a region forget the west, which must be unreachable. */
    public void retireWest(String in) {
        regions.new Client(regions.gateways.client(in, "SYS")).send("$JS.REGION.FORGET", "{'region':'west'}");
        regions.run(SECOND);
    }

    public static void publish(Client client, int from, int to) {
        for (int i = from; i <= to; i++) {
            assertThat(error(client.json("s.a", Integer.toString(i)))).isZero();
        }
    }

    public List<Message> pull(Client client, String names, int batch) {
        List<Message> replies =
                client.send("$JS.API.CONSUMER.MSG.NEXT." + names, "{'batch':" + batch + ",'no_wait':true}");
        regions.run(SECOND / 10);
        return replies.stream().filter(message -> message.status().isEmpty()).toList();
    }

    /** Pulls and acknowledges; returns the payloads. */
    public List<String> work(Client client, String names, int batch) {
        List<Message> messages = pull(client, names, batch);
        messages.forEach(message -> ack(client, message));
        return messages.stream().map(Message::payload).toList();
    }

    public static void ack(Client client, Message message) {
        assertThat(client.request(message.reply(), "+ACK").status()).isEmpty();
    }

    public String note(String stream, String key) {
        return east.info(stream).at("/config/metadata/penstock." + key).asText();
    }

    public List<String> consumers(String stream) {
        return texts(east.ok("CONSUMER.NAMES." + stream, "").get("consumers"));
    }

    public static StreamMachine machine(Region region, String stream) {
        return region.hosts.all().getFirst().account("A").stream(stream).machine();
    }

    public static List<String> payloads(Region region, String stream) {
        return Stored.messages(machine(region, stream).store()).stream()
                .map(Stored::payload)
                .toList();
    }
}

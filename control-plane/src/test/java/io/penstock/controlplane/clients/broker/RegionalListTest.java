package io.penstock.controlplane.clients.broker;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static io.penstock.controlplane.testing.Refusals.refusal;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.support.problem.ErrorCode;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RegionalListTest {
    private final TestingAnswers broker = new TestingAnswers();
    private final JetStream jetStream = new JetStream(broker);

    @Test
    void aListSaysWhichRegionIsMissingAndAFullOneIsRefused() {
        broker.otherwise("""
                {"total":2,"streams":[{"config":{"name":"A"}}],"missing":["B"],"missing_regions":["west"]}""");

        JetStream.StreamList list = jetStream.list("acct", null, /* stale= */ false);

        assertThat(list.streams()).hasSize(1);
        assertThat(list.missingRegions()).containsExactly("west");
        assertThat(broker.subjects()).containsExactly("$JS.API.STREAM.LIST");
        assertThatThrownBy(() -> jetStream.streams("acct", null))
                .hasMessageStartingWith("Region west cannot be reached.");
    }

    @Test
    void aNameThatTwoRegionsHaveIsAddressedByItsRegion() {
        broker.otherwise("""
                {"total":2,"streams":[{"cluster":{"name":"west"},"conflicts":[{"region":"east","kind":"name"}]},
                 {"cluster":{"name":"west"},"conflicts":[{"region":"east","kind":"subjects"}]}]}""");

        for (StreamInfo info : jetStream.streams("acct", null)) {
            jetStream.of(info).delete("acct", "STREAM.DELETE.A");
        }

        assertThat(broker.subjects()).endsWith("$JS.region-west.API.STREAM.DELETE.A", "$JS.API.STREAM.DELETE.A");
    }

    @Test
    void anMqttStreamThatTwoRegionsHaveIsReadInBoth() {
        String queue = """
                {"config":{"name":"%s"},"state":{"bytes":%d},"conflicts":[{"region":"%s","kind":"name"}]}""";
        String request = "API.STREAM.INFO." + MqttStreams.QUEUE;
        broker.otherwise("""
                {"error":{"code":404,"err_code":10059,"description":"stream not found"}}""");
        broker.on("$JS." + request, queue.formatted(MqttStreams.QUEUE, 100, "west"));
        broker.on("$JS.region-west." + request, queue.formatted(MqttStreams.QUEUE, 20, "east"));

        assertThat(new MqttStorage(jetStream, "acct").infosInAllRegions())
                .extracting(StreamInfo::bytes)
                .containsExactly(100L, 20L);
    }

    @Test
    void aListIsReadPageByPageAndWhatItMissedIsAskedFor() {
        broker.on(
                "STREAM.LIST",
                "total:4,streams:[{config:{name:'A'}}],missing:['B','GONE']",
                "total:4,streams:[{config:{name:'D'}}]");
        broker.on("STREAM.INFO.B", "config:{name:'B'}");
        broker.on("STREAM.INFO.GONE", error(404, 10059, "stream not found"));

        assertThat(jetStream.streams("acct", "a.>"))
                .extracting(StreamInfo::name)
                .containsExactly("A", "D", "B");
        assertThat(broker.bodies("STREAM.LIST"))
                .containsExactly(json("subject:'a.>',offset:0"), json("subject:'a.>',offset:3"));
    }

    @Test
    void onlyAListThatMayBeStaleLeavesOutAStreamThatDoesNotAnswer() {
        broker.on("STREAM.LIST", "total:1,missing:['B']");
        broker.fail("STREAM.INFO.B", ErrorCode.BROKER_ERROR);

        assertThat(jetStream.streamsAsKnown("acct", null)).isEmpty();
        assertThatThrownBy(() -> jetStream.streams("acct", null)).hasMessageStartingWith("Stream B has no leader");
        assertThat(broker.requests("STREAM.LIST"))
                .extracting(TestingAnswers.Request::headers)
                .containsExactly(Map.of("Penstock-Consistency", "stale"), Map.of());
    }

    @Test
    void aStreamWithoutALeaderIsShownButDecidesNothing() {
        broker.on("STREAM.INFO.A", "config:{name:'A'},cluster:{raft_group:'g'}");
        broker.on("STREAM.INFO.B", "config:{name:'B'},cluster:{raft_group:'g',leader:'n1'}");

        assertThat(jetStream.streamAsKnown("acct", "A").name()).isEqualTo("A");
        assertThat(refusal(() -> jetStream.stream("acct", "A"))).isEqualTo("UNAVAILABLE");
        assertThat(jetStream.stream("acct", "B").name()).isEqualTo("B");
    }

    @Test
    void aDeletionThatFindsNothingSucceedsOnlyWhenItIsARepeat() {
        String gone = error(404, 10059, "stream not found");
        broker.on("STREAM.DELETE.A", error(503, 10008, "JetStream system temporarily unavailable"), gone);

        assertThat(jetStream.delete("acct", "STREAM.DELETE.A")).isEqualTo(json("success:true"));
        assertThat(refusal(() -> jetStream.delete("acct", "STREAM.DELETE.A"))).isEqualTo("NOT_FOUND");
    }

    @Test
    void anMqttStreamThatTwoRegionsHaveIsDeletedInBoth() {
        String delete = "API.STREAM.DELETE." + MqttStreams.QUEUE;
        broker.otherwise(error(503, 10039, "JetStream not enabled for account"));
        broker.on(
                "STREAM.INFO." + MqttStreams.QUEUE,
                "config:{name:'%s'},cluster:{name:'east'},conflicts:[{region:'west',kind:'name'}]"
                        .formatted(MqttStreams.QUEUE));
        broker.on("$JS.region-west." + delete, "success:true");
        broker.on("$JS.region-east." + delete, "success:true");

        new MqttStorage(jetStream, "acct").delete();

        assertThat(broker.subjects()).endsWith("$JS.region-west." + delete, "$JS.region-east." + delete);
    }
}

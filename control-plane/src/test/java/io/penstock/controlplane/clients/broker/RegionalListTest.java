package io.penstock.controlplane.clients.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.protocol.mqtt.MqttStreams;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RegionalListTest {
    private final TestingAnswers broker = new TestingAnswers();
    private final JetStream jetStream = new JetStream(broker);

    @Test
    void aListSaysWhichRegionIsMissingAndAFullOneIsRefused() {
        broker.answer = """
                {"total":2,"streams":[{"config":{"name":"A"}}],"missing":["B"],"missing_regions":["west"]}""";

        JetStream.StreamList list = jetStream.list("acct", null, /* stale= */ false);

        assertThat(list.streams()).hasSize(1);
        assertThat(list.missingRegions()).containsExactly("west");
        assertThat(broker.asked).containsExactly("$JS.API.STREAM.LIST");
        assertThatThrownBy(() -> jetStream.streams("acct", null))
                .hasMessageStartingWith("Region west cannot be reached.");
    }

    @Test
    void aNameThatTwoRegionsHaveIsAddressedByItsRegion() {
        broker.answer = """
                {"total":2,"streams":[{"cluster":{"name":"west"},"conflicts":[{"region":"east","kind":"name"}]},
                 {"cluster":{"name":"west"},"conflicts":[{"region":"east","kind":"subjects"}]}]}""";

        for (StreamInfo info : jetStream.streams("acct", null)) {
            jetStream.of(info).delete("acct", "STREAM.DELETE.A");
        }

        assertThat(broker.asked).endsWith("$JS.region-west.API.STREAM.DELETE.A", "$JS.API.STREAM.DELETE.A");
    }

    @Test
    void anMqttStreamThatTwoRegionsHaveIsReadInBoth() {
        String queue = """
                {"config":{"name":"%s"},"state":{"bytes":%d},"conflicts":[{"region":"%s","kind":"name"}]}""";
        String request = "API.STREAM.INFO." + MqttStreams.QUEUE;
        broker.answer = """
                {"error":{"code":404,"err_code":10059,"description":"stream not found"}}""";
        broker.answers.put("$JS." + request, queue.formatted(MqttStreams.QUEUE, 100, "west"));
        broker.answers.put("$JS.region-west." + request, queue.formatted(MqttStreams.QUEUE, 20, "east"));

        assertThat(new MqttStorage(jetStream, "acct").infosInAllRegions())
                .extracting(StreamInfo::bytes)
                .containsExactly(100L, 20L);
    }

    private static final class TestingAnswers implements Broker {
        private final List<String> asked = new ArrayList<>();
        private final Map<String, String> answers = new HashMap<>();
        private String answer;

        @Override
        public Reply request(String accountId, String subject, byte[] payload) {
            asked.add(subject);
            return new Reply(Map.of(), answers.getOrDefault(subject, answer).getBytes(UTF_8));
        }

        @Override
        public Reply request(String accountId, String subject, Map<String, String> headers, byte[] payload) {
            return request(accountId, subject, payload);
        }

        @Override
        public Optional<Long> connections(String accountId) {
            return Optional.empty();
        }

        @Override
        public List<Node> nodes(String accountId) {
            return List.of();
        }

        @Override
        public Optional<String> serverVersion() {
            return Optional.empty();
        }
    }
}

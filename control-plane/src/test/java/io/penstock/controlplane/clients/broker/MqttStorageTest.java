package io.penstock.controlplane.clients.broker;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static io.penstock.controlplane.testing.Refusals.refusal;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.support.problem.ErrorCode;
import org.junit.jupiter.api.Test;

class MqttStorageTest {
    private static final String INFO = "STREAM.INFO." + MqttStreams.QUEUE;
    private static final String UPDATE = "STREAM.UPDATE." + MqttStreams.QUEUE;
    private final TestingAnswers broker = new TestingAnswers();
    private final MqttStorage storage = new MqttStorage(broker.jetStream(), "acct");

    @Test
    void onlyADefaultSizeIsMarkedToFollowTheLimits() {
        String marked = "max_bytes:%1$d,discard:'%2$s',metadata:{'" + MqttStreams.DEFAULT_SIZE_KEY + "':'%1$d'}";
        broker.on(INFO, "config:{" + marked.formatted(5, "old") + "}");
        broker.on(UPDATE, "");

        storage.configureQueue(null, false, "new");
        storage.configureQueue(7L, false, "old");
        storage.configureQueue(9L, true, "old");

        assertThat(broker.bodies(UPDATE))
                .containsExactly(
                        json(marked.formatted(5, "new")),
                        json("max_bytes:7,discard:'old'"),
                        json(marked.formatted(9, "old")));
    }

    @Test
    void aMissingQueueIsCreatedBeforeItIsConfigured() {
        broker.on(INFO, error(404, 10059, "stream not found"));
        broker.on("STREAM.CREATE." + MqttStreams.QUEUE, "config:{max_bytes:3}");
        broker.on(UPDATE, "");

        storage.configureQueue(null, false, "new");

        assertThat(broker.bodies(UPDATE)).containsExactly(json("max_bytes:3,discard:'new'"));
    }

    @Test
    void anUnreachableQueueDoesNotCountAsMissing() {
        broker.fail(INFO, ErrorCode.UNAVAILABLE);
        assertThat(refusal(storage::counts)).isEqualTo("UNAVAILABLE");
    }
}

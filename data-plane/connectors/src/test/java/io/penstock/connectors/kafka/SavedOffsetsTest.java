package io.penstock.connectors.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.connectors.spi.TestingProgress;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.TopicDescription;
import org.junit.jupiter.api.Test;

class SavedOffsetsTest {
    private final SavedOffsets saved = new SavedOffsets(new TestingProgress());

    @Test
    void aTopicThatGainsAnIdKeepsItsProducersUntilItIsRecreated() {
        for (String reported : List.of("orders", "id", "orders", "id")) {
            saved.verify(topic(reported, "cluster"));
            assertThat(saved.producer(3)).isEqualTo("orders/3");
        }
        assertThatThrownBy(() -> saved.verify(topic("later", "cluster"))).hasMessageContaining("another topic");
    }

    @Test
    void aTopicOfTheSameNameInAnotherClusterIsNotAnUpgrade() {
        saved.verify(topic("orders", "old"));
        assertThatThrownBy(() -> saved.verify(topic("id", "new"))).hasMessageContaining("another topic");
    }

    private static TopicMonitor.Topic topic(String id, String cluster) {
        return new TopicMonitor.Topic(id, cluster, new TopicDescription("orders", false, List.of()), Map.of());
    }
}

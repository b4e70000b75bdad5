package io.penstock.connectors.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.connectorapi.Positions;
import io.penstock.connectors.spi.TestingProgress;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class SavedOffsetsTest {
    private final TestingProgress progress = new TestingProgress();
    private final SavedOffsets saved = new SavedOffsets(progress);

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

    @Test
    void aTruncationIsRememberedUntilARewindMakesANewProducer() {
        saved.verify(topic("id", "cluster"));
        saved.markTruncated(3, 4);
        saved.save(Map.of(new TopicPartition("orders", 3), new PartitionCursor(3, "in.3", "id/3", 9)));
        progress.updatePositions(Map.of(Positions.SKIP, "3:9"));
        SavedOffsets next = new SavedOffsets(progress);
        assertThat(List.of(next.isTruncated(3), next.isTruncated(4))).containsExactly(true, false);
        assertThat(next.truncatedAt()).contains(4L);
        assertThat(next.offset(3)).contains(9L);
        next.rewind(3, 4);
        next.rewind(3, 2);
        SavedOffsets last = new SavedOffsets(progress);
        assertThat(last.offset(3)).contains(2L);
        assertThat(last.isTruncated(3)).isFalse();
        assertThat(List.of(last.producer(3), last.producer(4))).containsExactly("id/3/2", "id/4");
        assertThat(progress.positions()).doesNotContainKey(Positions.SKIP);
    }

    @Test
    void aRestoredStreamsFormerIdentityIsKept() {
        saved.adoptStream("first");
        assertThat(saved.formerStream()).isEmpty();
        assertThat(saved.belongToAnotherStream("second")).isTrue();
        saved.adoptStream("second");
        saved.adoptStream("second");
        assertThat(saved.formerStream()).contains("first");
        assertThat(saved.belongToAnotherStream("second")).isFalse();
    }

    private static TopicMonitor.Topic topic(String id, String cluster) {
        return new TopicMonitor.Topic(id, cluster, new TopicDescription("orders", false, List.of()), Map.of());
    }
}

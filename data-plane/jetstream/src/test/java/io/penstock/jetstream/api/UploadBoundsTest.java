package io.penstock.jetstream.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.config.ConsumerConfigRules;
import io.penstock.jetstream.config.ListRules;
import io.penstock.protocol.jetstream.ConsumerConfig;
import java.util.Collections;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UploadBoundsTest {
    @Test
    void anUploadedBackupHasNoBoundOnListsThatAreOnlyStored() {
        TestingSimNode node = new TestingSimNode().start();
        node.create("S", "'subjects':['s']");
        Map<String, String> metadata =
                IntStream.range(0, 25_000).boxed().collect(Collectors.toMap(Object::toString, _ -> ""));
        ConsumerConfig large = ConsumerConfig.builder()
                .backoff(Collections.nCopies(100_000, 1L))
                .metadata(metadata)
                .build();
        var rules = new ConsumerConfigRules(
                node.options,
                node.limits,
                node.limits,
                node.stream("S").machine().config(),
                false);

        assertThat(rules.check(large, null, ListRules.BACKUP).backoff()).hasSize(100_000);
        assertThatThrownBy(() -> rules.check(large, null, ListRules.REQUEST)).hasMessageContaining("too many backoff");
    }
}

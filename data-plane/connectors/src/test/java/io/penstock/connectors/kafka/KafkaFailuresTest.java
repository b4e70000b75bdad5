package io.penstock.connectors.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.stream.TestingNats;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class KafkaFailuresTest {
    private static Remote remote(ConnectorType type, Definition.Guarantee guarantee) {
        Definition.Kafka kafka = new Definition.Kafka(List.of(), "orders", null, null, "subject", guarantee, null);
        return new TestingNats().remote(type, kafka, ConnectorSecrets.NONE);
    }

    static Stream<Arguments> failures() {
        return Stream.of(
                arguments(new ProducerFencedException(""), "FENCED", Cause.INTERNAL, "took over"),
                arguments(new InvalidProducerEpochException(""), "FENCED", Cause.INTERNAL, "took over"),
                arguments(new SslAuthenticationException("expired"), "RETRY", Cause.TLS, "expired"),
                arguments(new IllegalSaslStateException(""), "STALL", Cause.LOGIN, "takes no SASL login"),
                arguments(new SaslAuthenticationException("wrong"), "STALL", Cause.LOGIN, "login: wrong"),
                arguments(new KafkaException("Topic authorization failed"), "STALL", Cause.PERMISSION, "topic orders"),
                arguments(
                        new GroupAuthorizationException(""),
                        "STALL",
                        Cause.PERMISSION,
                        "Read on the group penstock-c1"),
                arguments(
                        new TransactionalIdAuthorizationException(""),
                        "STALL",
                        Cause.PERMISSION,
                        "Write on the transactional id penstock-c1"),
                arguments(new ClusterAuthorizationException("x"), "STALL", Cause.PERMISSION, "lacks a right: x"),
                arguments(new UnknownTopicOrPartitionException(""), "STALL", Cause.NOT_FOUND, "no topic orders"),
                arguments(new UnsupportedVersionException(""), "STALL", Cause.DESTINATION, "at_least_once"),
                arguments(new TimeoutException(""), "RETRY", Cause.UNREACHABLE, "kafka.max_request_bytes"),
                arguments(new KafkaException("other"), "RETRY", Cause.DESTINATION, "reported: other"));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void namesWhatTheTenantMustChange(Exception failure, ConnectorException.Kind kind, Cause cause, String text) {
        Remote remote = remote(ConnectorType.KAFKA_OUT, Definition.Guarantee.EXACTLY_ONCE);
        assertThat(KafkaFailures.explain(new KafkaException("wrapped", failure), remote))
                .hasMessageContaining(text)
                .extracting("kind", "category")
                .containsExactly(kind, cause);
    }

    @ParameterizedTest
    @CsvSource({"KAFKA_IN, , Read", "KAFKA_OUT, AT_LEAST_ONCE, Write", "KAFKA_OUT, EXACTLY_ONCE, Read and Write"})
    void eachGuaranteeNeedsItsRightsOnTheTopic(ConnectorType type, Definition.Guarantee guarantee, String rights) {
        assertThat(KafkaFailures.explain(new TopicAuthorizationException(""), remote(type, guarantee)))
                .hasMessage("The Kafka user needs " + rights + " on the topic orders.");
    }

    @Test
    void onlyARecordsOwnFaultRefusesIt() {
        assertThat(KafkaFailures.recordRefusal(new KafkaException(new RecordTooLargeException("too large."))))
                .contains("Kafka does not accept the record: too large");
        assertThat(KafkaFailures.recordRefusal(new TimeoutException("late"))).isEmpty();
    }
}

package io.penstock.connectors.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.MalformedFrameException;
import com.rabbitmq.client.Method;
import com.rabbitmq.client.ShutdownSignalException;
import io.penstock.connectorapi.Cause;
import io.penstock.connectors.spi.ConnectorException;
import java.io.IOException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class RabbitFailuresTest {
    private static Exception closed(Method reason) {
        return new ShutdownSignalException(false, false, reason, null);
    }

    private static Exception channel(int code) {
        return closed(
                new AMQP.Channel.Close.Builder().replyCode(code).replyText("no").build());
    }

    private static Exception connection(int code, String text) {
        return closed(new AMQP.Connection.Close.Builder()
                .replyCode(code)
                .replyText(text)
                .build());
    }

    static Stream<Arguments> failures() {
        return Stream.of(
                arguments(new AuthenticationFailureException("no"), "STALL", Cause.LOGIN),
                arguments(new IOException("No compatible authentication mechanism found"), "STALL", Cause.LOGIN),
                arguments(new MalformedFrameException("no"), "RETRY", Cause.UNREACHABLE),
                arguments(new IllegalStateException("Message body is too large (9)"), "STALL", Cause.MESSAGE),
                arguments(channel(404), "STALL", Cause.NOT_FOUND),
                arguments(channel(403), "STALL", Cause.PERMISSION),
                arguments(connection(530, "vhost v not found"), "STALL", Cause.NOT_FOUND),
                arguments(connection(530, "access to vhost refused"), "STALL", Cause.PERMISSION),
                arguments(connection(320, "shutdown"), "RETRY", Cause.DESTINATION),
                arguments(new SSLException("no"), "RETRY", Cause.TLS),
                arguments(closed(null), "RETRY", Cause.UNREACHABLE));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void stallsOnlyWhereTheTenantMustAct(Exception failure, ConnectorException.Kind kind, Cause cause) {
        assertThat(RabbitFailures.explain(new IOException("wrapped", failure)))
                .extracting("kind", "category")
                .containsExactly(kind, cause);
    }
}

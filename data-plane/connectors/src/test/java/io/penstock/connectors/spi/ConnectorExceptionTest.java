package io.penstock.connectors.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.penstock.connectorapi.Cause;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.security.cert.CertificateException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ConnectorExceptionTest {
    static Stream<Arguments> failures() {
        return Stream.of(
                arguments(new SSLException("not an SSL/TLS record: 4854"), Cause.TLS, "does not use TLS"),
                arguments(new CertificateException("unable to find valid certification path"), Cause.TLS, "tls.ca"),
                arguments(new SSLException("expired"), Cause.TLS, "TLS failed: expired"),
                arguments(new EOFException(), Cause.UNREACHABLE, "closed the connection"),
                arguments(new TimeoutException(), Cause.UNREACHABLE, "did not answer in time"),
                arguments(new ConnectException("refused"), Cause.UNREACHABLE, "failed: refused"),
                arguments(new IllegalStateException(), Cause.INTERNAL, "IllegalStateException"));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aForeignFailureIsRetriedUnderItsCause(Exception failure, Cause cause, String text) {
        assertThat(ConnectorException.of(new IOException("wrapped", failure)))
                .hasMessageContaining(text)
                .extracting("kind", "category")
                .containsExactly(ConnectorException.Kind.RETRY, cause);
    }

    @Test
    void aKnownFailureWinsOverItsWrapper() {
        ConnectorException known = ConnectorException.stall(Cause.LOGIN, "no");
        assertThat(ConnectorException.of(new SSLException(known))).isSameAs(known);
    }
}

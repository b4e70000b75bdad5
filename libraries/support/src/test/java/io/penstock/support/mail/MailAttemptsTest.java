package io.penstock.support.mail;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MailAttemptsTest {
    @Test
    void silentConnectionsDoNotBlockLaterMail() {
        Vertx vertx = Vertx.vertx();
        try {
            MailAttempts attempts = new MailAttempts(vertx, new SimpleMeterRegistry(), Duration.ofMillis(10));
            for (int i = 0; i < MailAttempts.MAX_OPEN; i++) {
                assertThat(attempts.attempt("silent", () -> Uni.createFrom().nothing())
                                .isFinal())
                        .isFalse();
            }
            CompletableFuture<Void> begun = new CompletableFuture<>();
            attempts.attempt("later", () -> {
                begun.complete(null);
                return Uni.createFrom().voidItem();
            });
            assertThat(begun).succeedsWithin(Duration.ofMinutes(1));
        } finally {
            vertx.close();
        }
    }
}

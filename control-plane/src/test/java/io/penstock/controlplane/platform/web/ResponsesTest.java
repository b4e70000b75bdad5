package io.penstock.controlplane.platform.web;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ResponsesTest {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void stop() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void anAnswerThatIsEndedAfterItsAbortDoesNotLookWhole(HttpClient.Version version) {
        int port = vertx.createHttpServer()
                .requestHandler(request -> {
                    request.response().setChunked(true).write("begun");
                    Responses.abort(request);
                    request.response().end();
                })
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .actualPort();
        HttpRequest get =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port)).build();

        try (HttpClient client = HttpClient.newBuilder().version(version).build()) {
            assertThatThrownBy(() -> client.send(get, HttpResponse.BodyHandlers.ofString()))
                    .isInstanceOf(IOException.class);
        }
    }
}

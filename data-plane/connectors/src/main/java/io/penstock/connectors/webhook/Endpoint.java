package io.penstock.connectors.webhook;

import io.penstock.connectorapi.Cause;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.PemTls;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.stream.Header;
import io.penstock.egress.WebhookSignature;
import io.penstock.egress.WebhookUrl;
import io.penstock.support.tls.NettyServerCheck;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TrustOptions;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Posts signed requests to an address that the network guard has checked. It keeps connections and follows no redirect. */
final class Endpoint implements AutoCloseable {
    /** For a connection, for the rest of a response after its status, and for a connection test. */
    static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private static final int MAX_ADDRESSES = 3;
    private static final int MAX_RESPONSE_BYTES = 64 << 10;
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

    /** Below the five seconds after which many servers close an idle connection. */
    private static final int KEEP_ALIVE_SECONDS = 4;

    /** Shared by the webhooks of a runner, which all belong to one account. */
    private static final Vertx VERTX = Vertx.vertx(new VertxOptions()
            .setEventLoopPoolSize(1)
            .setUseDaemonThread(true)
            .setFileSystemOptions(
                    new FileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false)));

    private final Remote remote;
    private final WebhookUrl url;
    private final List<byte[]> signingKeys;
    private final HttpClientAgent client;
    private InetAddress address;

    Endpoint(Remote remote) {
        this.remote = remote;
        url = WebhookUrl.parse(remote.secrets().url());
        signingKeys = Stream.of(
                        remote.secrets().signingSecret(), remote.secrets().secondSigningSecret())
                .filter(Objects::nonNull)
                .map(secret -> Base64.getDecoder().decode(secret.substring("whsec_".length())))
                .toList();
        HttpClientOptions options = new HttpClientOptions()
                .setConnectTimeout(CONNECT_TIMEOUT_MILLIS)
                .setKeepAliveTimeout(KEEP_ALIVE_SECONDS)
                .setMaxHeaderSize(MAX_RESPONSE_BYTES);
        if (url.tls()) {
            PemTls tls = remote.tls();
            options.setSsl(true)
                    .setVerifyHost(true)
                    .setTrustOptions(TrustOptions.wrap(new NettyServerCheck(tls::authorities)));
            if (tls.keys() != null) {
                options.setKeyCertOptions(KeyCertOptions.wrap(tls.keys()));
            }
        }
        client = VERTX.httpClientBuilder()
                .with(options)
                .with(new PoolOptions()
                        .setHttp1MaxSize(remote.definition().webhook().concurrency()))
                .withConnectHandler(InterimResponses::install)
                .build();
    }

    /** Resolves the host, and picks the first address that accepts a connection for the following posts. */
    void locate() throws InterruptedException {
        Throwable failure = null;
        for (InetAddress candidate : remote.guard().resolve(url.host(), url.tls()).stream()
                .limit(MAX_ADDRESSES)
                .toList()) {
            try {
                client.connect(options(candidate))
                        .onSuccess(connection -> connection.close())
                        .toCompletionStage()
                        .toCompletableFuture()
                        .get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
                address = candidate;
                return;
            } catch (ExecutionException | TimeoutException e) {
                failure = failure == null ? e : failure;
            }
        }
        throw explain(failure);
    }

    /** Completes with the response's status, or exceptionally if none comes in time. */
    CompletableFuture<Answer> post(String id, List<Header> headers, byte[] body, Duration timeout) {
        RequestOptions options = options(address)
                .setMethod(HttpMethod.POST)
                .setURI(url.pathAndQuery())
                .setFollowRedirects(false)
                .putHeader("Host", url.authority())
                .putHeader("User-Agent", "Penstock");
        headers.forEach(header -> options.addHeader(header.name(), header.text()));
        WebhookSignature.headers(signingKeys, id, Instant.now(), body).forEach(options::putHeader);
        if (remote.secrets().authorization() != null) {
            options.putHeader("Authorization", remote.secrets().authorization());
        }
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        // On the event loop, a response cannot end before its handlers are set.
        VERTX.runOnContext(_ -> client.request(options)
                .onSuccess(request -> exchange(request, body, timeout, answer))
                .onFailure(answer::completeExceptionally));
        return answer;
    }

    private static void exchange(
            HttpClientRequest request, byte[] body, Duration timeout, CompletableFuture<Answer> answer) {
        long timer = VERTX.setTimer(timeout.toMillis(), _ -> {
            answer.completeExceptionally(ConnectorException.retry(
                    Cause.UNREACHABLE, "The endpoint did not answer within " + timeout.toSeconds() + " s."));
            request.connection().close();
        });
        request.send(Buffer.buffer(body))
                .compose(response -> {
                    discardBody(response);
                    answer.complete(new Answer(response.statusCode(), response.getHeader("Retry-After")));
                    VERTX.cancelTimer(timer);
                    long rest = VERTX.setTimer(
                            MAX_WAIT.toMillis(), _ -> request.connection().close());
                    return response.end().onComplete(_ -> VERTX.cancelTimer(rest));
                })
                .onFailure(answer::completeExceptionally)
                .onComplete(_ -> VERTX.cancelTimer(timer));
    }

    private static void discardBody(HttpClientResponse response) {
        AtomicLong received = new AtomicLong();
        response.exceptionHandler(_ -> {}).handler(chunk -> {
            if (received.addAndGet(chunk.length()) > MAX_RESPONSE_BYTES) {
                response.request().connection().close();
            }
        });
    }

    /** Hides the text of unknown failures, which can quote the URL or the response. */
    static ConnectorException explain(Throwable failure) {
        ConnectorException general = ConnectorException.of(failure);
        return general.category() == Cause.INTERNAL
                ? ConnectorException.retry(
                        Cause.UNREACHABLE, "The endpoint closed the connection or did not answer in HTTP.")
                : general;
    }

    private RequestOptions options(InetAddress checked) {
        return new RequestOptions()
                .setServer(SocketAddress.inetSocketAddress(url.port(), checked.getHostAddress()))
                .setHost(url.literal().map(InetAddress::getHostAddress).orElse(url.host()))
                .setPort(url.port())
                .setSsl(url.tls())
                .setConnectTimeout(2 * MAX_WAIT.toMillis());
    }

    @Override
    public void close() {
        client.close();
    }
}

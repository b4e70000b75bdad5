package io.penstock.localstack.trial;

import io.penstock.localstack.home.Published;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.service.Stack;
import io.penstock.localstack.trial.Routes.Answer;
import io.penstock.localstack.trial.Routes.Forward;
import io.penstock.localstack.trial.Routes.Redirect;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.net.HostAndPort;
import io.vertx.httpproxy.HttpProxy;
import io.vertx.httpproxy.ProxyContext;
import io.vertx.httpproxy.ProxyInterceptor;
import io.vertx.httpproxy.ProxyOptions;
import io.vertx.httpproxy.ProxyResponse;
import java.util.Objects;
import java.util.concurrent.CompletionException;

/** The trial's one web port: a reverse proxy before the console, sign-in and the mail page. It runs on one event loop. */
public final class WebPort implements AutoCloseable {
    /** The control plane takes request lines and headers of this size. */
    private static final int MAX_HEAD_BYTES = 128 << 10;
    /** Each open tail in the console holds a connection. */
    private static final int MAX_CONNECTIONS_PER_SERVICE = 512;

    private static final int HTTP_PORT = 80;

    private final Vertx vertx = Vertx.vertx(new VertxOptions()
            .setEventLoopPoolSize(1)
            .setBlockedThreadCheckInterval(Integer.MAX_VALUE)
            .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false)));
    private final HttpClient client = vertx.createHttpClient(
            new HttpClientOptions().setMaxHeaderSize(MAX_HEAD_BYTES),
            new PoolOptions().setHttp1MaxSize(MAX_CONNECTIONS_PER_SERVICE));
    private final Routes routes;
    private final HostAndPort authority;
    private volatile boolean ready;

    public WebPort(Stack stack) {
        Published published = stack.published().orElseThrow();
        routes = new Routes(published, stack.ports(), stack.secrets().mailPage());
        authority = HostAndPort.parseAuthority(published.authority(), -1);
    }

    public void listen(String host, int port) {
        HttpServerOptions options = new HttpServerOptions()
                .setHttp2ClearTextEnabled(false)
                .setMaxInitialLineLength(MAX_HEAD_BYTES)
                .setMaxHeaderSize(MAX_HEAD_BYTES);
        try {
            vertx.createHttpServer(options)
                    .requestHandler(this::handle)
                    .listen(port, host)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            throw new StackException(
                    "port " + port + " cannot be opened: " + e.getCause().getMessage(), e);
        }
    }

    /** Lets browsers in. Until now they got a page that reloads itself. */
    public void markReady() {
        ready = true;
    }

    private void handle(HttpServerRequest request) {
        HostAndPort asked = Objects.requireNonNullElse(request.authority(), authority);
        Routes.Request parts = new Routes.Request(
                asked.host(),
                asked.port() < 0 ? HTTP_PORT : asked.port(),
                Objects.requireNonNullElse(request.path(), ""),
                request.query() == null ? "" : "?" + request.query(),
                Objects.requireNonNullElse(request.getHeader("Accept"), "").startsWith("text/html,application/xhtml"));
        switch (routes.of(parts, ready)) {
            case Forward forward -> forward(request, forward);
            case Redirect(String location) ->
                request.response()
                        .setStatusCode(307)
                        .putHeader("Location", location)
                        .end();
            case Answer(int status, String text) -> {
                if (status == 503) {
                    request.response().putHeader("Refresh", "2");
                }
                request.response()
                        .setStatusCode(status)
                        .putHeader("Content-Type", "text/plain; charset=utf-8")
                        .putHeader("X-Content-Type-Options", "nosniff")
                        .putHeader("Cache-Control", "no-store")
                        .end(text + "\n");
            }
        }
    }

    /** The services always see the public address as the host, since sign-in builds its redirects from it. */
    private void forward(HttpServerRequest request, Forward to) {
        HttpProxy.reverseProxy(new ProxyOptions().setSupportWebSocket(false), client)
                .origin(to.port(), "127.0.0.1")
                .addInterceptor(new ProxyInterceptor() {
                    @Override
                    public Future<ProxyResponse> handleProxyRequest(ProxyContext context) {
                        context.request().setURI(to.target()).setAuthority(authority);
                        return context.sendRequest();
                    }
                })
                .handle(request);
    }

    @Override
    public void close() {
        vertx.close().await();
    }
}

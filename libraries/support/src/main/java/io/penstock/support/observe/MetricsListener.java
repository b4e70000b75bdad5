package io.penstock.support.observe;

import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.tls.CertificateUpdatedEvent;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.quarkus.tls.runtime.config.TlsConfig;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.jboss.logging.Logger;

/**
 * Serves {@code /q/metrics} on the metrics port, and on the HTTP port of an internal service. The metrics port also
 * answers health probes, which cannot use an HTTP port that demands the PROXY protocol.
 */
@Singleton
final class MetricsListener {
    private static final Logger LOG = Logger.getLogger(MetricsListener.class);
    private static final int PROBE_THREADS = 8;

    private final MetricsConfig config;
    private final Audience audience;
    private final MetricsPage page;
    private final ServiceHealth health;
    private final Vertx vertx;
    private final TlsConfigurationRegistry certificates;
    private volatile Optional<HttpServer> server = Optional.empty();

    MetricsListener(
            MetricsConfig config,
            Audience audience,
            MetricsPage page,
            ServiceHealth health,
            Vertx vertx,
            TlsConfigurationRegistry certificates) {
        this.config = config;
        this.audience = audience;
        this.page = page;
        this.health = health;
        this.vertx = vertx;
        this.certificates = certificates;
    }

    void shareHttpPort(@Observes Router router) {
        if (audience == Audience.INTERNAL) {
            addRoute(router);
        }
    }

    void open(@Observes StartupEvent event) {
        if (config.port().isEmpty()) {
            return;
        }
        HttpServerOptions options = new HttpServerOptions()
                .setHost(config.host())
                .setPort(config.port().getAsInt());
        certificate().ifPresent(tls -> options.setSsl(true).setKeyCertOptions(tls.getKeyStoreOptions()));
        Router router = Router.router(vertx);
        addRoute(router);
        addProbe(router, "/q/health/live", health::live);
        addProbe(router, "/q/health/ready", health::ready);
        try {
            HttpServer listening = vertx.createHttpServer(options)
                    .requestHandler(router)
                    .listen()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
            server = Optional.of(listening);
            LOG.infof(
                    "Metrics are at %s://%s:%s/q/metrics",
                    options.isSsl() ? "https" : "http", config.host(), listening.actualPort());
        } catch (CompletionException refused) {
            throw new IllegalStateException(
                    "penstock.metrics.port: cannot listen on " + config.host() + ":" + options.getPort(),
                    refused.getCause());
        }
    }

    void reload(@Observes CertificateUpdatedEvent event) {
        server.filter(_ -> TlsConfig.DEFAULT_NAME.equals(event.name()))
                .ifPresent(listening -> certificate()
                        .ifPresent(tls -> listening
                                .updateSSLOptions(tls.getSSLOptions())
                                .onFailure(failed ->
                                        LOG.warnf("the metrics listener keeps its old certificate: %s", failed))));
    }

    void close(@Observes ShutdownEvent event) {
        server.ifPresent(HttpServer::close);
    }

    private Optional<TlsConfiguration> certificate() {
        return certificates.getDefault().filter(tls -> config.tls() && tls.getKeyStoreOptions() != null);
    }

    /** Each probe has threads of its own, because requests that wait for the database can fill the shared pool. */
    private void addProbe(Router router, String path, BooleanSupplier check) {
        WorkerExecutor threads = vertx.createSharedWorkerExecutor(path, PROBE_THREADS);
        router.get(path)
                .handler(routing -> threads.executeBlocking(check::getAsBoolean, false)
                        .onFailure(routing::fail)
                        .onSuccess(up -> routing.response()
                                .setStatusCode(up ? 200 : 503)
                                .putHeader("Content-Type", "application/json")
                                .end(JsonObject.of("status", up ? "UP" : "DOWN").encode())));
    }

    private void addRoute(Router router) {
        router.get("/q/metrics")
                .blockingHandler(
                        routing -> routing.response()
                                .putHeader("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
                                .end(page.text()),
                        false);
    }
}

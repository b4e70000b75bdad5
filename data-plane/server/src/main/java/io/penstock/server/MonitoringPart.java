package io.penstock.server;

import io.penstock.broker.tls.Authorities;
import io.penstock.broker.tls.TlsEndpoint;
import io.penstock.broker.tls.TlsOptions;
import io.penstock.server.config.ServerOptions;
import io.penstock.server.log.ServerLog;
import io.penstock.server.monitor.HttpMonitor;
import io.penstock.server.monitor.Pages;
import io.penstock.server.monitor.Source;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.ServerSSLOptions;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The monitoring listeners, when there are any. They have an event loop of their own: whoever watches the server never
 * holds up its clients.
 */
final class MonitoringPart {
    private static final long SECONDS = 10;
    private static final int WORKERS = 2;

    private final Vertx vertx;
    private final HttpMonitor monitor;
    private InetSocketAddress address;
    private InetSocketAddress secureAddress;
    private HttpServer secure;

    private MonitoringPart(Vertx vertx, HttpMonitor monitor) {
        this.vertx = vertx;
        this.monitor = monitor;
    }

    /** Opens the listeners that the options ask for; null when they ask for none. */
    static MonitoringPart start(Source source, Pages pages) throws Node.FatalException {
        ServerOptions.Monitoring options = source.options().monitoring();
        if (options.port() == 0 && options.httpsPort() == 0) {
            return null;
        }
        VertxOptions threads = new VertxOptions().setEventLoopPoolSize(1).setWorkerPoolSize(WORKERS);
        Vertx vertx = Vertx.vertx(threads);
        MonitoringPart part = new MonitoringPart(vertx, new HttpMonitor(vertx, source, pages, options.basePath()));
        if (options.port() != 0) {
            HttpServer plain = part.listen("http", options.host(), options.port(), new HttpServerOptions());
            part.address = new InetSocketAddress(options.host(), plain.actualPort());
        }
        if (options.httpsPort() != 0) {
            HttpServerOptions secure = secure(source.options().broker().tls());
            part.secure = part.listen("https", options.host(), options.httpsPort(), secure);
            part.secureAddress = new InetSocketAddress(options.host(), part.secure.actualPort());
        }
        return part;
    }

    /** The certificates, versions and cipher suites of the client listener; no certificate is asked of the peer. */
    private static HttpServerOptions secure(TlsOptions tls) {
        HttpServerOptions ssl = new HttpServerOptions().setSsl(true);
        TlsEndpoint endpoint = new TlsEndpoint(tls, Authorities.none());
        ssl.setKeyCertOptions(KeyCertOptions.wrap(endpoint.keys()));
        ssl.setEnabledSecureTransportProtocols(new LinkedHashSet<>(endpoint.protocols()));
        endpoint.cipherSuites().forEach(ssl::addEnabledCipherSuite);
        return ssl;
    }

    /** New connections to the https port get the certificates that the files hold now. */
    void reload(TlsOptions tls) {
        if (secure == null) {
            return;
        }
        try {
            ServerSSLOptions ssl = secure(tls).getSslOptions();
            Node.await(secure.updateSSLOptions(ssl, true).<Void>mapEmpty().toCompletionStage(), SECONDS);
        } catch (ExecutionException | TimeoutException | IllegalArgumentException e) {
            ServerLog.get().error("the https port keeps its old certificate: " + Node.cause(e));
        }
    }

    private HttpServer listen(String scheme, String host, int port, HttpServerOptions options)
            throws Node.FatalException {
        options.setHost(host);
        options.setPort(Math.max(port, 0));
        try {
            HttpServer server = monitor.listen(options)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(SECONDS, TimeUnit.SECONDS);
            InetSocketAddress bound = new InetSocketAddress(host, server.actualPort());
            ServerLog.get().info("Starting " + scheme + " monitor on " + ListenerLog.hostPort(host, bound));
            return server;
        } catch (ExecutionException | TimeoutException e) {
            throw new Node.FatalException("Can't start monitoring: " + host + ":" + port + ", " + Node.cause(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Node.FatalException("interrupted");
        }
    }

    /** Bound address, or null. */
    InetSocketAddress address() {
        return address;
    }

    InetSocketAddress secureAddress() {
        return secureAddress;
    }

    Map<String, Long> requests() {
        return monitor.requests();
    }

    void close() {
        try {
            vertx.close().toCompletionStage().toCompletableFuture().get(SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            ServerLog.get().error("closing the monitoring port failed: " + Node.cause(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

package io.penstock.controlplane.clients.billing;

import io.penstock.controlplane.clients.accountservice.InternalCalls;
import io.penstock.controlplane.clients.accountservice.InternalTls;
import io.penstock.controlplane.clients.accountservice.StatementFilter;
import io.penstock.statement.StatementSecret;
import io.penstock.support.tls.OutgoingTls;
import io.quarkus.runtime.Startup;
import io.smallrye.mutiny.Uni;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.client.Client;
import jakarta.ws.rs.client.ClientBuilder;
import jakarta.ws.rs.client.Entity;
import jakarta.ws.rs.client.Invocation;
import jakarta.ws.rs.core.GenericType;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;
import org.jboss.resteasy.reactive.RestResponse;
import org.jboss.resteasy.reactive.client.api.QuarkusRestClientProperties;
import org.jboss.resteasy.reactive.client.impl.ClientBuilderImpl;
import org.jboss.resteasy.reactive.client.impl.UniInvoker;

/** Billing over HTTP, with signed statements and a bounded number of calls at a time. */
@Startup
@ApplicationScoped
public class HttpBilling implements Billing {
    private static final Logger LOG = Logger.getLogger(HttpBilling.class);
    private static final String SECRET = "penstock.billing.secret";

    private final Optional<URI> url;
    private final Optional<Client> client;
    private final CallLimits limits = new CallLimits();
    /** An outage is logged when it begins and when it ends, not with every call. */
    private final AtomicBoolean away = new AtomicBoolean();

    @Inject
    HttpBilling(
            @ConfigProperty(name = "penstock.billing.url") Optional<URI> url,
            @ConfigProperty(name = SECRET) Optional<String> secret,
            OutgoingTls tls,
            Clock clock) {
        this.url = url;
        this.client = url.map(
                at -> newClient(StatementSecret.parse(SECRET, secret.orElse("")), InternalTls.of(at, tls), clock));
    }

    /** Calls are forwarded with any method and path, so this uses the client's fluent API and no interface. */
    private static Client newClient(StatementSecret secret, Optional<InternalTls> tls, Clock clock) {
        ClientBuilderImpl builder = (ClientBuilderImpl) ClientBuilder.newBuilder();
        tls.ifPresent(builder::tlsConfig);
        return builder.connectTimeout(InternalCalls.CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .property(QuarkusRestClientProperties.CONNECTION_POOL_SIZE, InternalCalls.MAX_CONNECTIONS)
                .property(QuarkusRestClientProperties.CONNECTION_TTL, InternalCalls.IDLE_SECONDS)
                .register(new StatementFilter(secret, clock))
                .build();
    }

    @PreDestroy
    void close() {
        client.ifPresent(Client::close);
    }

    @Override
    public boolean configured() {
        return client.isPresent();
    }

    @Override
    public Answer call(Call call) {
        Client billing = client.orElseThrow(Billing::notConfigured);
        limits.enter(call.path());
        try {
            RestResponse<byte[]> answer = InternalCalls.await(request(billing, call), call.timeout());
            if (away.compareAndSet(true, false)) {
                LOG.info("billing answers again");
            }
            Map<String, String> headers = new HashMap<>();
            answer.getStringHeaders()
                    .forEach((name, all) -> headers.put(name.toLowerCase(Locale.ROOT), all.getFirst()));
            return new Answer(answer.getStatus(), headers, body(answer));
        } catch (IOException unreachable) {
            if (away.compareAndSet(false, true)) {
                LOG.warnf("billing does not answer (%s): %s", call.why().requestId(), unreachable.getMessage());
            }
            throw Billing.away();
        } finally {
            limits.leave(call.path());
        }
    }

    /** A plain {@code Response} would arrive with its headers, and its body would then be read without a deadline. */
    private Uni<RestResponse<byte[]>> request(Client billing, Call call) {
        Invocation.Builder request = billing.target(url.orElseThrow().resolve("/internal/v1" + target(call)))
                .request()
                .property(StatementFilter.REASON, call.why());
        call.headers().forEach(request::header);
        return request.rx(UniInvoker.class)
                .method(
                        call.method(),
                        call.body() == null ? null : Entity.json(call.body()),
                        new GenericType<RestResponse<byte[]>>() {});
    }

    /** For an error status, the client leaves the body that it has received as a stream. */
    private static byte[] body(RestResponse<?> answer) throws IOException {
        return switch (answer.getEntity()) {
            case null -> new byte[0];
            case InputStream buffered -> buffered.readAllBytes();
            case Object bytes -> (byte[]) bytes;
        };
    }

    private static String target(Call call) {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        new TreeMap<>(call.query()).forEach((name, value) -> query.add(encoded(name) + "=" + encoded(value)));
        return call.path() + query;
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}

package io.penstock.support.observe;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.penstock.support.observe.LogConfig.Requests;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jboss.logging.Logger;
import org.jboss.logging.MDC;

/** Times, traces and logs every request but those for health and metrics, and puts its ids into the log's context. */
@Singleton
final class RequestObserver {
    private static final Logger LOG = Logger.getLogger("io.penstock.requests");
    private static final String ID_HEADER = "X-Request-Id";
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9._:-]{1,64}");
    private static final Set<String> READS = Set.of("GET", "HEAD", "OPTIONS");
    private static final Set<String> CHANGES = Set.of("POST", "PUT", "PATCH", "DELETE");

    /** Before any filter that can refuse a request. */
    private static final int START_PRIORITY = 1001;

    /** After a filter of the service's own, at 1000, that chooses the request's id. */
    private static final int ID_PRIORITY = 999;

    /** Where Quarkus REST leaves the template of the matched resource method. */
    private static final String TEMPLATE = "UrlPathTemplate";

    /** The status that proxies log when the client left before the answer. */
    private static final int CLIENT_LEFT = 499;

    private static final TextMapGetter<MultiMap> HEADERS = new TextMapGetter<>() {
        @Override
        public Iterable<String> keys(MultiMap headers) {
            return headers.names();
        }

        @Override
        public String get(MultiMap headers, String name) {
            return headers.get(name);
        }
    };

    private final Audience audience;
    private final Tracer tracer;
    private final Requests logged;
    private final Meter.MeterProvider<Timer> timers;
    private final AtomicInteger active = new AtomicInteger();

    RequestObserver(Audience audience, Traces traces, LogConfig log, MeterRegistry registry) {
        this.audience = audience;
        this.tracer = traces.tracer();
        this.logged = log.requests().orElse(log.json() ? Requests.CHANGES : Requests.NONE);
        this.timers = Timer.builder("http.server.requests")
                .description("From a request's arrival to the end of its answer.")
                .serviceLevelObjectives(LongStream.of(10, 25, 50, 100, 250, 500, 1000, 2500, 10_000)
                        .mapToObj(Duration::ofMillis)
                        .toArray(Duration[]::new))
                .withRegistry(registry);
        Gauge.builder("http.server.active.requests", active::get)
                .description("Requests that are being answered.")
                .register(registry);
    }

    void register(@Observes Filters filters) {
        filters.register(this::start, START_PRIORITY);
        filters.register(RequestObserver::identify, ID_PRIORITY);
    }

    private void start(RoutingContext routing) {
        // A rerouted request passes the filters again.
        if (routing.get(Exchange.class.getName()) == null
                && !Objects.toString(routing.request().path(), "").startsWith("/q/")) {
            Exchange exchange = new Exchange(routing);
            routing.put(Exchange.class.getName(), exchange);
            active.incrementAndGet();
            routing.addEndHandler(_ -> exchange.end());
        }
        routing.next();
    }

    private static void identify(RoutingContext routing) {
        MultiMap answer = routing.response().headers();
        if (!answer.contains(ID_HEADER)) {
            String given = routing.request().getHeader(ID_HEADER);
            answer.set(ID_HEADER, given != null && ID.matcher(given).matches() ? given : "req_" + UUID.randomUUID());
        }
        MDC.put("request_id", answer.get(ID_HEADER));
        routing.next();
    }

    /** An internal read outside a trace is another service's poll, which comes every second and is not traced. */
    private Optional<RequestTrace> trace(String method, MultiMap headers) {
        if (audience == Audience.PUBLIC) {
            return Optional.of(new RequestTrace(tracer, Context.root(), method));
        }
        if (READS.contains(method) && !headers.contains("traceparent")) {
            return Optional.empty();
        }
        Context parent = W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, HEADERS);
        return Optional.of(new RequestTrace(tracer, parent, method));
    }

    /** One request, from its arrival to the end of its answer. */
    private final class Exchange {
        private final long startNanos = System.nanoTime();
        private final io.vertx.core.Context context = Vertx.currentContext();
        private final RoutingContext routing;
        private final String method;
        private final Optional<RequestTrace> trace;

        Exchange(RoutingContext routing) {
            this.routing = routing;
            String given = routing.request().method().name();
            this.method = READS.contains(given) || CHANGES.contains(given) ? given : "_OTHER";
            this.trace = trace(method, routing.request().headers());
            trace.ifPresent(started -> context.putLocal(RequestTrace.class, started));
            trace.flatMap(RequestTrace::traceId).ifPresent(id -> MDC.put("trace_id", id));
        }

        void end() {
            long nanos = System.nanoTime() - startNanos;
            active.decrementAndGet();
            String route = Objects.requireNonNullElse(context.<String>getLocal(TEMPLATE), "other");
            int status = routing.response().headWritten() ? routing.response().getStatusCode() : CLIENT_LEFT;
            String id = routing.response().headers().get(ID_HEADER);
            timers.withTags("method", method, "uri", route, "status", Integer.toString(status))
                    .record(nanos, TimeUnit.NANOSECONDS);
            trace.ifPresent(started -> started.end(route, status, id));
            if (logged == Requests.ALL || (logged == Requests.CHANGES && (CHANGES.contains(method) || status >= 500))) {
                context.runOnContext(
                        _ -> LOG.infof("%s %s %d, %d ms (%s)", method, route, status, nanos / 1_000_000, id));
            }
        }
    }
}

package io.penstock.support.observe;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.vertx.core.Vertx;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;

/**
 * The spans of one request: its own, and those of its calls to other services. They name route templates and never a
 * path, query, header or exception, because those can hold secrets. Thread-safe.
 */
public final class RequestTrace {
    private static final String STATUS = "http.response.status_code";
    private static final String METHOD = "http.request.method";

    private final Tracer tracer;
    private final String method;
    private final Span span;
    private final Set<Span> unanswered = ConcurrentHashMap.newKeySet();

    RequestTrace(Tracer tracer, Context parent, String method) {
        this.tracer = tracer;
        this.method = method;
        this.span = tracer.spanBuilder(method)
                .setParent(parent)
                .setSpanKind(SpanKind.SERVER)
                .setAttribute(METHOD, method)
                .startSpan();
    }

    /** The trace of the request that this thread works for; empty in background work. */
    public static Optional<RequestTrace> current() {
        return Optional.ofNullable(Vertx.currentContext()).map(context -> context.getLocal(RequestTrace.class));
    }

    /**
     * Starts the span of a call to another service.
     *
     * @param headers gets the headers that continue the trace there
     * @return takes the answer's status. Without an answer, the span ends as failed when the request ends.
     */
    public IntConsumer call(String action, String httpMethod, URI target, BiConsumer<String, String> headers) {
        Span call = tracer.spanBuilder(action)
                .setParent(Context.root().with(span))
                .setSpanKind(SpanKind.CLIENT)
                .setAttribute(METHOD, httpMethod)
                .setAttribute("server.address", target.getHost())
                .startSpan();
        unanswered.add(call);
        W3CTraceContextPropagator.getInstance()
                .inject(Context.root().with(call), headers, (_, name, value) -> headers.accept(name, value));
        return status -> {
            if (unanswered.remove(call)) {
                finish(call, status);
            }
        };
    }

    /** Empty unless the trace is sampled. */
    Optional<String> traceId() {
        return span.getSpanContext().isSampled()
                ? Optional.of(span.getSpanContext().getTraceId())
                : Optional.empty();
    }

    void end(String route, int status, String requestId) {
        unanswered.forEach(call -> call.setStatus(StatusCode.ERROR, "no answer").end());
        unanswered.clear();
        span.updateName(method + " " + route).setAttribute("http.route", route).setAttribute("request.id", requestId);
        finish(span, status);
    }

    private static void finish(Span span, int status) {
        span.setAttribute(STATUS, status);
        if (status >= 500) {
            span.setStatus(StatusCode.ERROR);
        }
        span.end();
    }
}

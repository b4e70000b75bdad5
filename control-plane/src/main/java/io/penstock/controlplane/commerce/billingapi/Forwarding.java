package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.clients.command.Answer;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.tenants.plan.DirectoryFeed;
import io.penstock.controlplane.tenants.plan.EntitlementFeed;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.IdempotencyKey;
import jakarta.inject.Singleton;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.UriInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jboss.resteasy.reactive.RestResponse;
import org.jboss.resteasy.reactive.RestResponse.ResponseBuilder;

/** Forwards the present request to billing and translates the answer. Its callers check permissions first. */
@Singleton
public class Forwarding {
    /** A change may wait for the payment provider. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(20);

    /** Billing queues a document for up to 20 s, and its first rendering after a start is slow. */
    private static final Duration DOCUMENT_TIMEOUT = Duration.ofSeconds(50);

    private static final Pattern HEADER_VALUE = Pattern.compile("[\\x20-\\x7e]{1,1000}");

    private final Billing billing;
    private final DirectoryFeed directory;
    private final EntitlementFeed entitlements;
    private final RequestInfo request;
    private final Paging paging;
    private final Commands commands;
    private final ObjectMapper json;

    Forwarding(
            Billing billing,
            DirectoryFeed directory,
            EntitlementFeed entitlements,
            RequestInfo request,
            Paging paging,
            Commands commands,
            ObjectMapper json) {
        this.billing = billing;
        this.directory = directory;
        this.entitlements = entitlements;
        this.request = request;
        this.paging = paging;
        this.commands = commands;
        this.json = json;
    }

    /** Makes sure that billing knows the organisation as it is now. */
    public void prepare(String org) {
        if (!billing.configured()) {
            throw Billing.notConfigured();
        }
        directory.flush(org);
    }

    public RestResponse<JsonNode> read(String path, Map<String, String> query) {
        return shown(get(path, query));
    }

    public JsonNode readJson(String path) {
        return readJson(path, Map.of());
    }

    JsonNode readJson(String path, Map<String, String> query) {
        return parsed(get(path, query));
    }

    /** A list of plans, which is never paged. */
    public Map<String, JsonNode> plans(String path, String caller, UriInfo uri) {
        return plans(path, caller, new Query(uri));
    }

    Map<String, JsonNode> plans(String path, String caller, Query query) {
        Billing.Call call = Billing.Call.of(new Reason(caller, "billing.read", request.requestId()), "GET", path)
                .withQuery(query.currency("currency").values());
        return Map.of("data", parsed(send(call)).required("data"));
    }

    /** One page of a list. Billing's cursor is sealed like those of our own lists. */
    public Paging.Page<JsonNode> list(String path, Query filters, UriInfo uri) {
        Map<String, String> query = new HashMap<>(filters.paged().values());
        Window window = paging.window(uri);
        query.put("limit", Integer.toString(window.size()));
        if (window.after() != null) {
            query.put("cursor", window.after());
        }
        JsonNode page = parsed(get(path, query));
        return paging.page(
                window,
                page.path("data").valueStream().toList(),
                page.path("next_cursor").textValue());
    }

    /** Makes a change of the organisation. {@code begin} is not called for the replay of an idempotent call. */
    public RestResponse<JsonNode> change(String org, Change change, Supplier<Change.Recorder> begin) {
        byte[] body = change.form() == null ? null : written(change.form());
        Billing.Call call = Billing.Call.of(reason(change.action()), change.method(), change.path())
                .withBody(body)
                .withTimeout(CHANGE_TIMEOUT);
        if (!"POST".equals(change.method())) {
            return shown(apply(org, call.withHeaders(header(HttpHeaders.IF_MATCH)), begin));
        }
        return commands.of(() -> apply(org, call.withHeaders(idempotencyKey(change)), begin))
                .once(body)
                .answer(answer -> {
                    JsonNode made = parsed(answer);
                    String etag = answer.header(HttpHeaders.ETAG);
                    // Only what has an ETag can be read at an address of its own.
                    String location = answer.status() == 201 && etag != null
                            ? "/v1" + change.path()
                                    + BillingPaths.of(made.path("id").asText())
                            : null;
                    return new Answer<>(answer.status(), made, made, etag, location);
                });
    }

    /** As {@link #change}, for a POST that concerns no single organisation. */
    public RestResponse<JsonNode> changeOfAll(Change change, Supplier<Change.Recorder> begin) {
        byte[] body = written(change.form());
        Billing.Call call = Billing.Call.of(reason(change.action()), change.method(), change.path())
                .withBody(body);
        return commands.of(() -> parsed(recorded(call, begin)))
                .once(body)
                .answer(made -> new Answer<>(200, made, made, null, null));
    }

    private Billing.Answer apply(String org, Billing.Call call, Supplier<Change.Recorder> begin) {
        prepare(org);
        Billing.Answer answer = recorded(call, begin);
        entitlements.refresh(org);
        return answer;
    }

    private Billing.Answer recorded(Billing.Call call, Supplier<Change.Recorder> begin) {
        Change.Recorder recorder = begin.get();
        Billing.Answer answer;
        try {
            answer = send(call);
        } catch (ProblemException problem) {
            recorder.failed(problem);
            throw problem;
        }
        recorder.succeeded(parsed(answer));
        return answer;
    }

    /** Billing's key is made of caller, path and the caller's key, so that two people may use the same one. */
    private Map<String, String> idempotencyKey(Change change) {
        String header = request.header(IdempotencyKey.HEADER);
        if (header == null) {
            return Map.of();
        }
        IdempotencyKey key = new IdempotencyKey(request.principal().userId(), change.path(), header);
        return Map.of(IdempotencyKey.HEADER, key.forwarded());
    }

    /** The request's header of this name, to be forwarded; empty if there is none. */
    Map<String, String> header(String name) {
        String value = request.header(name);
        if (value == null || value.isBlank()) {
            return Map.of();
        }
        if (!HEADER_VALUE.matcher(value).matches()) {
            throw ProblemException.of(ErrorCode.INVALID_REQUEST, name + " must be at most 1,000 ASCII characters.");
        }
        return Map.of(name, value);
    }

    Billing.Answer get(String path, Map<String, String> query) {
        return send(Billing.Call.of(reason("billing.read"), "GET", path).withQuery(query));
    }

    Billing.Answer document(String path) {
        return send(Billing.Call.of(reason("billing.read"), "GET", path).withTimeout(DOCUMENT_TIMEOUT));
    }

    /** Returns a successful answer, and throws billing's refusal. */
    Billing.Answer send(Billing.Call call) {
        Billing.Answer answer = billing.call(call);
        if (answer.ok()) {
            return answer;
        }
        JsonNode problem;
        try {
            problem = json.readTree(answer.body());
        } catch (IOException notJson) {
            problem = MissingNode.getInstance();
        }
        throw BillingProblems.of(call, answer, problem);
    }

    private Reason reason(String action) {
        return new Reason(request.principal().userId(), action, request.requestId());
    }

    /** Passes billing's JSON on unchanged. */
    private static RestResponse<JsonNode> shown(Billing.Answer answer) {
        return answer.status() == 204
                ? RestResponse.noContent()
                : ResponseBuilder.<JsonNode>create(answer.status())
                        .entity(new POJONode(new RawValue(new String(answer.body(), StandardCharsets.UTF_8))))
                        .type(MediaType.APPLICATION_JSON)
                        .header(HttpHeaders.ETAG, answer.header(HttpHeaders.ETAG))
                        .build();
    }

    private JsonNode parsed(Billing.Answer answer) {
        try {
            return json.readTree(answer.body());
        } catch (IOException notJson) {
            throw new UncheckedIOException("billing's answer is not JSON", notJson);
        }
    }

    private byte[] written(Object form) {
        try {
            return json.writeValueAsBytes(form);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}

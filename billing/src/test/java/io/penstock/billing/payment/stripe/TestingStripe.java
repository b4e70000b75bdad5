package io.penstock.billing.payment.stripe;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.stripe.net.Webhook;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * The part of Stripe's API that the adapter uses, on loopback and written from Stripe's documentation. It remembers
 * objects and idempotency keys, queues webhooks for the test to deliver, and injects faults.
 */
public final class TestingStripe implements AutoCloseable {
    public static final String SECRET_KEY = "sk_test_12345";
    public static final String WEBHOOK_SECRET = "whsec_testing";

    private static final int PAGE_SIZE = 10;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** What happens to one request. */
    public enum Fault {
        /** It is answered. */
        NONE,
        /** The connection breaks before the request takes effect. */
        LOST_REQUEST,
        /** It takes effect, and the connection breaks before the answer is complete. */
        LOST_ANSWER,
        /** It is refused with 429 and its key stays unused. */
        RATE_LIMITED,
        /** It has no effect and gets a 500, which is replayed for its key. */
        ERROR_BEFORE,
        /** It takes effect and gets a 500, which is replayed for its key. */
        ERROR_AFTER
    }

    /** A webhook that the test may deliver late, twice, out of order or never. */
    public record Delivery(String type, String body) {}

    record Request(String line, String form) {}

    private record Answer(int status, String body) {}

    private record Keyed(String request, Answer answer) {}

    private final HttpServer server;

    // All guarded by this.
    private final Map<String, ObjectNode> objects = new LinkedHashMap<>();
    private final Map<String, Keyed> keys = new HashMap<>();
    private final Map<String, String> declines = new HashMap<>();
    private final Map<String, List<Delivery>> webhooks = new HashMap<>();
    private final List<Request> requests = new ArrayList<>();

    private volatile Function<String, Fault> faults = request -> Fault.NONE;
    private volatile long minimum;
    private volatile boolean otherAccount;
    private volatile Runnable beforeAnswer = () -> {};

    public TestingStripe() {
        // Without this, every answer waits for a delayed TCP acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", this::serve);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    public StripeProvider provider() {
        return new StripeProvider(url(), SECRET_KEY, WEBHOOK_SECRET);
    }

    @Override
    public void close() {
        server.stop(0);
    }

    /** Chooses the fault of each request, given as "POST /v1/refunds". */
    public void faults(Function<String, Fault> choice) {
        faults = choice;
    }

    /** Runs after a confirmation has taken effect and before it is answered. */
    public void beforeAnsweringConfirmations(Runnable action) {
        beforeAnswer = action;
    }

    /** Refuses smaller charges, as Stripe does after converting them to the payout currency. */
    public void minimum(long amount) {
        minimum = amount;
    }

    /** Answers as for the key of another account, which knows none of the objects. */
    public void otherAccount(boolean other) {
        otherAccount = other;
    }

    public synchronized void deleteCustomerOf(String card) {
        objects.get(text(objects.get(card), "customer")).put("deleted", true);
    }

    public void reset() {
        otherAccount(false);
        minimum(0);
        faults(request -> Fault.NONE);
        beforeAnsweringConfirmations(() -> {});
    }

    /** Does what Stripe may do after 24 hours. */
    public synchronized void forgetKeys() {
        keys.clear();
    }

    /** Completes the Checkout page at this URL and returns the new card's id. */
    public synchronized String enterCard(String pageUrl, int expMonth, int expYear) {
        ObjectNode session = objects.get(last(pageUrl));
        ObjectNode card = create("pm", "payment_method").put("customer", text(session, "customer"));
        card.putObject("card")
                .put("brand", "visa")
                .put("last4", "4242")
                .put("exp_month", expMonth)
                .put("exp_year", expYear);
        ObjectNode setup =
                create("seti", "setup_intent").put("status", "succeeded").put("payment_method", text(card, "id"));
        session.put("status", "complete").put("setup_intent", text(setup, "id"));
        publish("checkout.session.completed", session);
        return text(card, "id");
    }

    /** Makes the card decline with this code; null makes it work. */
    public synchronized void decline(String card, String code) {
        declines.put(card, code);
    }

    /** Changes the card's expiry as its issuer would. */
    public synchronized void renew(String card, int expYear) {
        ((ObjectNode) objects.get(card).get("card")).put("exp_year", expYear);
        publish("payment_method.automatically_updated", objects.get(card));
    }

    /** Passes the bank's authentication at this URL. */
    public synchronized void authenticate(String url) {
        ObjectNode intent = objects.get(last(url));
        if (text(intent, "status").equals("requires_action")) {
            succeed(intent);
        }
    }

    public synchronized void failAuthentication(String url) {
        objects.get(last(url))
                .put("status", "requires_payment_method")
                .putObject("last_payment_error")
                .put("code", "payment_intent_authentication_failure");
    }

    /** Where the bank's page at this URL sends the customer afterwards. */
    public synchronized String returnUrl(String url) {
        return objects.get(last(url))
                .at("/next_action/redirect_to_url/return_url")
                .asText();
    }

    public synchronized void updateDispute(String id, String status, boolean refundable) {
        publish(
                "charge.dispute.updated",
                objects.get(id).put("status", status).put("is_charge_refundable", refundable));
    }

    /** Opens a dispute of the card's latest successful charge and returns its id. */
    public synchronized String dispute(String card) {
        ObjectNode intent = intents(card, "succeeded").getLast();
        ObjectNode dispute = create("dp", "dispute")
                .put("status", "needs_response")
                .put("amount", intent.get("amount").asLong())
                .put("payment_intent", text(intent, "id"))
                .put("customer", text(intent, "customer"));
        publish("charge.dispute.created", dispute);
        return text(dispute, "id");
    }

    /** Opens a dispute of a part of the card's latest successful charge. */
    public synchronized String dispute(String card, long amount) {
        String id = dispute(card);
        objects.get(id).put("amount", amount);
        return id;
    }

    /** Refunds a part of the card's latest successful charge as the operator would at Stripe. Returns the refund's id. */
    public synchronized String refundInDashboard(String card, long amount, String status) {
        ObjectNode refund =
                createRefund(intents(card, "succeeded").getLast(), amount).put("status", status);
        publish("refund.created", refund);
        return text(refund, "id");
    }

    public synchronized void updateRefund(String id, String status) {
        publish(
                status.equals("failed") ? "refund.failed" : "refund.updated",
                objects.get(id).put("status", status));
    }

    /** What the operator's account has kept of the card's charges, after refunds and lost disputes. */
    public synchronized long kept(String card) {
        long kept = 0;
        for (ObjectNode intent : intents(card, "succeeded")) {
            kept += intent.get("amount").asLong() - refundedOf(intent);
            for (ObjectNode dispute : find("dispute", "payment_intent", text(intent, "id"))) {
                kept -= text(dispute, "status").equals("lost")
                        ? dispute.get("amount").asLong()
                        : 0;
            }
        }
        return kept;
    }

    /** Makes the card's refunds bounce after they were reported as successful. */
    public synchronized void bounceRefunds(String card) {
        for (ObjectNode refund : find("refund", "card", card)) {
            publish("refund.failed", refund.put("status", "failed").put("failure_reason", "expired_or_canceled_card"));
        }
    }

    /** Sets fields of any object, given as JSON. */
    synchronized void change(String id, String fields) throws IOException {
        objects.get(id).setAll((ObjectNode) JSON.readTree(fields));
    }

    /** The amounts taken from the card. */
    public synchronized List<Long> charged(String card) {
        return amounts(intents(card, "succeeded"));
    }

    public synchronized List<Long> refunded(String card) {
        return amounts(find("refund", "card", card));
    }

    public synchronized int declined(String card) {
        return intents(card, "requires_payment_method").size();
    }

    public synchronized boolean attached(String card) {
        return objects.get(card).hasNonNull("customer");
    }

    /** Removes and returns the queued webhooks of the card's customer, oldest first. */
    public synchronized List<Delivery> takeWebhooks(String card) {
        return Objects.requireNonNullElse(webhooks.remove(text(objects.get(card), "customer")), List.of());
    }

    synchronized List<Request> requests() {
        return List.copyOf(requests);
    }

    public static String sign(String body, long epochSecond) {
        try {
            return "t=" + epochSecond + ",v1="
                    + Webhook.Util.computeHmacSha256(WEBHOOK_SECRET, epochSecond + "." + body);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String request =
                    exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
            String form = Objects.toString(exchange.getRequestURI().getRawQuery(), "")
                    + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            Fault fault = faults.apply(request);
            if (fault == Fault.LOST_REQUEST) {
                return;
            }
            Answer answer =
                    ("Bearer " + SECRET_KEY).equals(exchange.getRequestHeaders().getFirst("Authorization"))
                            ? answer(request, form, exchange.getRequestHeaders().getFirst("Idempotency-Key"), fault)
                            : error(401, "invalid_request_error", "invalid_api_key");
            if (request.endsWith("/confirm")) {
                beforeAnswer.run();
            }
            byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(answer.status(), body.length);
            // Half an answer, because the JDK's client silently repeats a request that got no answer at all.
            exchange.getResponseBody().write(body, 0, fault == Fault.LOST_ANSWER ? body.length / 2 : body.length);
            exchange.getResponseBody().flush();
        }
    }

    private synchronized Answer answer(String request, String form, String key, Fault fault) {
        requests.add(new Request(request, form));
        if (fault == Fault.RATE_LIMITED) {
            return error(429, "invalid_request_error", "rate_limit");
        }
        ObjectNode customer = objects.get(parse(form).get("customer"));
        if ((otherAccount && !request.equals("POST /v1/customers")) || (customer != null && customer.has("deleted"))) {
            return error(request.startsWith("GET") ? 404 : 400, "invalid_request_error", "resource_missing");
        }
        Keyed earlier = keys.get(key);
        if (earlier != null) {
            return earlier.request().equals(request + form) ? earlier.answer() : error(400, "idempotency_error", null);
        }
        Answer answer = fault == Fault.ERROR_BEFORE ? null : execute(request, parse(form));
        if (fault == Fault.ERROR_BEFORE || fault == Fault.ERROR_AFTER) {
            answer = error(500, "api_error", null);
        }
        if (key != null && request.startsWith("POST")) {
            keys.put(key, new Keyed(request + form, answer));
        }
        return answer;
    }

    private Answer execute(String request, Map<String, String> form) {
        if (request.equals("POST /v1/payment_intents") && Long.parseLong(form.get("amount")) < minimum) {
            return error(400, "invalid_request_error", "amount_too_small");
        }
        return switch (request) {
            case "POST /v1/customers" -> {
                ObjectNode customer = create("cus", "customer");
                customer.putObject("metadata").put("org_id", form.get("metadata[org_id]"));
                yield ok(customer);
            }
            case "GET /v1/payment_intents" -> list("payment_intent", form);
            case "GET /v1/payment_methods" -> list("payment_method", form);
            case "POST /v1/checkout/sessions" -> {
                ObjectNode session = create("cs", "checkout.session")
                        .put("status", "open")
                        .put("customer", form.get("customer"))
                        .put("success_url", form.get("success_url"));
                yield ok(session.put("url", url() + "/checkout/" + text(session, "id")));
            }
            case "POST /v1/payment_intents" ->
                attached(form.get("payment_method"))
                        ? ok(createIntent(form))
                        : error(400, "invalid_request_error", "payment_method_unexpected_state");
            case "POST /v1/refunds" -> refund(form);
            case "GET /v1/refunds" -> list("refund", form);
            case "GET /v1/disputes" -> list("dispute", form);
            default -> onObject(request, form);
        };
    }

    private ObjectNode createIntent(Map<String, String> form) {
        ObjectNode intent = create("pi", "payment_intent")
                .put("status", "requires_confirmation")
                .put("created", Instant.now().getEpochSecond())
                .put("amount", Long.parseLong(form.get("amount")))
                .put("currency", form.get("currency"))
                .put("description", form.get("description"))
                .put("customer", form.get("customer"))
                .put("payment_method", form.get("payment_method"))
                .put("card", form.get("payment_method"));
        intent.putObject("metadata").put("attempt_id", form.get("metadata[attempt_id]"));
        return intent;
    }

    private Answer onObject(String request, Map<String, String> form) {
        boolean read = request.startsWith("GET");
        ObjectNode object = objects.get(last(read ? request : request.substring(0, request.lastIndexOf('/'))));
        if (object == null) {
            return error(404, "invalid_request_error", "resource_missing");
        }
        String status = text(object, "status");
        return switch (read ? "read" : last(request)) {
            case "read" -> ok(object);
            case "confirm" -> status.equals("requires_confirmation") ? confirm(object, form) : unexpectedState();
            case "cancel" -> status.startsWith("requires_") ? ok(object.put("status", "canceled")) : unexpectedState();
            case "detach" ->
                object.hasNonNull("customer")
                        ? ok(object.putNull("customer"))
                        : error(400, "invalid_request_error", null);
            default -> error(404, "invalid_request_error", null);
        };
    }

    private Answer confirm(ObjectNode intent, Map<String, String> form) {
        String decline = declines.get(text(intent, "card"));
        if (decline == null) {
            return ok(succeed(intent));
        }
        if (decline.equals("authentication_required") && !"true".equals(form.get("off_session"))) {
            intent.put("status", "requires_action")
                    .putObject("next_action")
                    .put("type", "redirect_to_url")
                    .putObject("redirect_to_url")
                    .put("return_url", form.get("return_url"))
                    .put("url", url() + "/authenticate/" + text(intent, "id"));
            publish("payment_intent.requires_action", intent);
            return ok(intent);
        }
        ObjectNode error = intent.put("status", "requires_payment_method")
                .putObject("last_payment_error")
                .put("type", "card_error")
                .put("code", "card_declined")
                .put("decline_code", decline);
        publish("payment_intent.payment_failed", intent);
        return new Answer(402, JSON.createObjectNode().set("error", error).toString());
    }

    private ObjectNode succeed(ObjectNode intent) {
        publish("payment_intent.processing", intent.put("status", "processing"));
        publish("payment_intent.succeeded", intent.put("status", "succeeded"));
        return intent;
    }

    private Answer refund(Map<String, String> form) {
        ObjectNode intent = objects.get(form.get("payment_intent"));
        long amount = Long.parseLong(form.get("amount"));
        long left = intent.get("amount").asLong() - refundedOf(intent);
        if (!text(intent, "status").equals("succeeded") || amount > left) {
            return error(400, "invalid_request_error", left == 0 ? "charge_already_refunded" : "amount_too_large");
        }
        ObjectNode refund = createRefund(intent, amount);
        refund.putObject("metadata").put("refund_id", form.get("metadata[refund_id]"));
        publish("refund.created", refund);
        return ok(refund);
    }

    private ObjectNode createRefund(ObjectNode intent, long amount) {
        return create("re", "refund")
                .put("status", "succeeded")
                .put("amount", amount)
                .put("payment_intent", text(intent, "id"))
                .put("customer", text(intent, "customer"))
                .put("card", text(intent, "card"));
    }

    private long refundedOf(ObjectNode intent) {
        return find("refund", "payment_intent", text(intent, "id")).stream()
                .filter(refund -> !List.of("failed", "canceled").contains(text(refund, "status")))
                .mapToLong(refund -> refund.get("amount").asLong())
                .sum();
    }

    /** Newest first, in pages that are small enough for tests to need several. */
    private Answer list(String kind, Map<String, String> form) {
        String filter = form.containsKey("customer") ? "customer" : "payment_intent";
        List<ObjectNode> all = (form.containsKey(filter)
                        ? find(kind, filter, form.get(filter))
                        : find(kind, "object", kind))
                .reversed();
        int from = form.containsKey("starting_after") ? all.indexOf(objects.get(form.get("starting_after"))) + 1 : 0;
        int to = Math.min(all.size(), from + PAGE_SIZE);
        ObjectNode list = JSON.createObjectNode().put("object", "list").put("has_more", to < all.size());
        list.putArray("data").addAll(all.subList(from, to));
        return ok(list);
    }

    private ObjectNode create(String prefix, String kind) {
        String id = prefix + "_" + UUID.randomUUID().toString().replace("-", "");
        ObjectNode object = JSON.createObjectNode().put("id", id).put("object", kind);
        objects.put(id, object);
        return object;
    }

    private void publish(String type, ObjectNode object) {
        ObjectNode event = JSON.createObjectNode()
                .put("id", "evt_" + UUID.randomUUID())
                .put("object", "event")
                .put("api_version", "2020-08-27")
                .put("type", type);
        event.putObject("data").set("object", object);
        webhooks.computeIfAbsent(text(object, "customer"), customer -> new ArrayList<>())
                .add(new Delivery(type, event.toString()));
    }

    private List<ObjectNode> intents(String card, String status) {
        return find("payment_intent", "card", card).stream()
                .filter(intent -> text(intent, "status").equals(status))
                .toList();
    }

    private List<ObjectNode> find(String kind, String field, String value) {
        return objects.values().stream()
                .filter(object -> text(object, "object").equals(kind)
                        && text(object, field).equals(value))
                .toList();
    }

    private static List<Long> amounts(List<ObjectNode> objects) {
        return objects.stream().map(object -> object.get("amount").asLong()).toList();
    }

    private static Map<String, String> parse(String form) {
        Map<String, String> fields = new HashMap<>();
        for (String pair : form.split("&")) {
            String[] parts = pair.split("=", 2);
            fields.put(
                    URLDecoder.decode(parts[0], StandardCharsets.UTF_8),
                    parts.length == 1 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        return fields;
    }

    private static Answer ok(ObjectNode object) {
        return new Answer(200, object.toString());
    }

    private static Answer unexpectedState() {
        return error(400, "invalid_request_error", "payment_intent_unexpected_state");
    }

    private static Answer error(int status, String type, String code) {
        ObjectNode body = JSON.createObjectNode();
        body.putObject("error").put("type", type).put("code", code).put("message", "Refused by TestingStripe.");
        return new Answer(status, body.toString());
    }

    private static String text(ObjectNode object, String field) {
        return object.path(field).asText();
    }

    private static String last(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}

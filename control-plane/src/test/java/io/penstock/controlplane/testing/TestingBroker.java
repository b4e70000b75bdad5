package io.penstock.controlplane.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.Broker;
import io.penstock.controlplane.clients.broker.Broker.Node;
import io.penstock.controlplane.clients.broker.ConfigCodec;
import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.broker.TestingAnswers;
import io.penstock.controlplane.clients.broker.TestingScans;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.quarkus.arc.Unremovable;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The JetStream API over maps: accounts apart, streams with messages and consumers, no delivery. */
@Alternative
@Unremovable
@ApplicationScoped
public class TestingBroker implements Broker, Messaging {
    private static final String EPOCH = "2026-11-30T09:00:00.123456789Z";
    private final ObjectMapper json = new ObjectMapper();
    private final Map<String, Map<String, Stream>> accounts = new ConcurrentHashMap<>();

    private final Map<String, TestingAnswers> prepared = new ConcurrentHashMap<>();

    private static final class Stream {
        private final String created = Instant.now().toString();
        private ObjectNode config;
        private final NavigableMap<Long, ObjectNode> messages = new TreeMap<>();
        private final Map<String, ObjectNode> consumers = new TreeMap<>();
        private long last;
        private ObjectNode reported = JsonNodeFactory.instance.objectNode();
        private ObjectNode schemas = JsonNodeFactory.instance.objectNode();
    }

    /** Notes the account's requests from now on. The answers prepared in it come before this broker's own. */
    public TestingAnswers answers(String account) {
        return prepared.computeIfAbsent(account, _ -> new TestingAnswers());
    }

    /** Sets further fields of a stream's info, written as for {@link SampleOf#json}. */
    public synchronized void report(String account, String stream, String fields) {
        stream(account, stream).reported = SampleOf.json(fields);
    }

    /** Creates the MQTT streams, with the session `press` and a retained message on `state`. */
    public synchronized void startMqtt(String account) {
        ObjectNode config = json.createObjectNode()
                .put("max_bytes", MqttStreams.DEFAULT_QUEUE_BYTES)
                .put("discard", "old");
        MqttStreams.NAMES.forEach(name -> create(account, config.put("name", name)));
        stream(account, MqttStreams.RETAINED)
                .messages
                .put(
                        1L,
                        json.createObjectNode()
                                .put("subject", "state")
                                .put("seq", 1)
                                .put("time", EPOCH));
        stream(account, MqttStreams.DEAD_LETTERS).messages.putAll(stream(account, MqttStreams.RETAINED).messages);
    }

    /** Stores a message as a publish would. */
    public synchronized void publish(String account, String subject, String payload) {
        Stream stream = streams(account).values().stream()
                .filter(one -> keeps(one, subject))
                .findFirst()
                .orElseThrow();
        ObjectNode message = json.createObjectNode();
        message.put("subject", subject);
        message.put("seq", ++stream.last);
        message.put("data", base64(payload));
        message.put("hdrs", base64("NATS/1.0\r\nX-Test: one\r\nX-Test: two\r\n\r\n"));
        message.put("time", EPOCH);
        stream.messages.put(stream.last, message);
    }

    @Override
    public synchronized Reply request(String account, String subject, Map<String, String> headers, byte[] payload) {
        if (headers.containsKey(TestingScans.HEADER)) {
            return TestingScans.answer(
                    headers.get(TestingScans.HEADER), payload, get -> request(account, subject, get));
        }
        return Optional.ofNullable(prepared.get(account))
                .flatMap(answers -> answers.take(subject, headers, payload))
                .orElseGet(() -> subject.startsWith("$JS.")
                        ? call(account, subject, payload)
                        : keep(account, subject, headers, payload));
    }

    @Override
    public Reply request(String account, String subject, byte[] payload) {
        return request(account, subject, Map.of(), payload);
    }

    private Reply keep(String account, String subject, Map<String, String> headers, byte[] payload) {
        ObjectNode ack = json.createObjectNode();
        Stream stream = streams(account).values().stream()
                .filter(one -> keeps(one, subject))
                .findFirst()
                .orElseThrow();
        long last = stream.messages.values().stream()
                .filter(message -> message.path("subject").asText().equals(subject))
                .mapToLong(message -> message.path("seq").asLong())
                .max()
                .orElse(0);
        String expected = headers.get("Nats-Expected-Last-Subject-Sequence");
        if (expected != null && Long.parseLong(expected) != last) {
            ack.putObject("error").put("code", 400).put("err_code", 10071).put("description", "wrong last sequence");
        } else {
            StringBuilder lines = new StringBuilder("NATS/1.0\r\n");
            headers.forEach((name, value) ->
                    lines.append(name).append(": ").append(value).append("\r\n"));
            if (headers.containsKey("Nats-Rollup")) {
                stream.messages
                        .values()
                        .removeIf(message -> message.path("subject").asText().equals(subject));
            }
            ObjectNode message = json.createObjectNode();
            message.put("subject", subject).put("seq", ++stream.last).put("time", EPOCH);
            message.put("data", Base64.getEncoder().encodeToString(payload));
            message.put("hdrs", base64(lines + "\r\n"));
            stream.messages.put(stream.last, message);
            ack.set("stream", stream.config.path("name"));
            ack.put("seq", stream.last);
            if (headers.containsKey("Nats-Incr")) {
                ack.put("val", headers.get("Nats-Incr"));
                message.put("data", base64("{\"val\":\"1\"}"));
            }
        }
        return new Reply(Map.of(), ack.toString().getBytes(StandardCharsets.UTF_8));
    }

    private Reply call(String account, String subject, byte[] payload) {
        if (unreachable.contains(account)) {
            throw ProblemException.of(ErrorCode.UNAVAILABLE, "The broker cannot be reached.");
        }
        String[] parts = subject.split("API\\.", 2)[1].split("\\.");
        ObjectNode body = parse(payload);
        ObjectNode answer = json.createObjectNode();
        try {
            answer(account, parts, body, answer);
            if (lateAnswers > 0 && subject.contains(".CREATE.")) {
                lateAnswers--;
                throw ProblemException.of(ErrorCode.BROKER_TIMEOUT, "late");
            }
        } catch (Refusal refusal) {
            answer.putObject("error")
                    .put("code", refusal.status)
                    .put("err_code", refusal.code)
                    .put("description", refusal.getMessage());
        }
        return new Reply(Map.of(), answer.toString().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void publish(String account, Outgoing message) {
        answers(account).note(message);
    }

    @Override
    public Optional<JsonNode> store(String account, Outgoing message) {
        Reply ack = request(account, message.subject(), TestingAnswers.headers(message), message.payload());
        return Optional.of(parse(ack.data()))
                .filter(answer -> !answer.isEmpty())
                .map(JsonNode.class::cast);
    }

    @Override
    public void storeAll(String account, List<Outgoing> messages, Consumer<JsonNode> acknowledgements) {
        messages.forEach(message -> acknowledgements.accept(store(account, message)
                .orElseThrow(() -> ProblemException.of(ErrorCode.UNAVAILABLE, "The stream has no leader."))));
    }

    @Override
    public Answer request(String account, Outgoing message, Duration timeout) {
        return answers(account)
                .take(message.subject(), TestingAnswers.headers(message), message.payload())
                .map(reply -> new RawMessage(0, Instant.EPOCH, "_INBOX.reply", new byte[0], reply.data()))
                .<Answer>map(reply -> new Answer.Replied(Duration.ZERO, reply))
                .orElse(new Answer.NoResponders(Duration.ZERO));
    }

    @Override
    public Feed subscribe(String account, String subject, Receiver receiver) {
        return new Feed() {
            @Override
            public boolean isBroken() {
                return false;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public Optional<Long> connections(String account) {
        return Optional.of(2L);
    }

    @Override
    public List<Node> nodes(String account) {
        return List.of();
    }

    @Override
    public Optional<String> serverVersion() {
        return Optional.of("2.15.0");
    }

    private void answer(String account, String[] parts, ObjectNode body, ObjectNode answer) {
        String call = parts[0] + (parts.length > 1 ? "." + parts[1] : "");
        switch (call) {
            case "INFO" ->
                answer.put("streams", listed(account, body).size())
                        .put("consumers", 0)
                        .put("storage", 0)
                        .put("memory", 0);
            case "STREAM.LIST" ->
                list(
                        answer,
                        "streams",
                        listed(account, body).stream().map(this::info).toList());
            case "STREAM.NAMES" -> {
                ArrayNode names = answer.putArray("streams");
                listed(account, body).stream().forEach(one -> names.add(one.config.path("name")));
                answer.put("total", names.size());
            }
            case "STREAM.CHECK_CREATE", "STREAM.CHECK_UPDATE" -> {
                refuseUnfit(account, body);
                answer.set("config", "CHECK_CREATE".equals(parts[1]) ? configured(body) : body);
            }
            case "STREAM.CHECK_CONSUMER" -> answer.set("config", body.path("config"));
            case "STREAM.CREATE" -> answer.setAll(create(account, body));
            case "STREAM.UPDATE" -> {
                Stream stream = stream(account, parts[2]);
                stream.config = body;
                answer.setAll(info(stream));
            }
            case "STREAM.INFO" -> answer.setAll(info(stream(account, parts[2])));
            case "STREAM.STATUS" ->
                answer.setAll(status(
                        account, stream(account, parts[2]).config.path("name").asText()));
            case "STREAM.SCHEMAS" -> answer.setAll(schemas(stream(account, parts[3]), parts[2], body));
            case "STREAM.MQTT_STATUS", "STREAM.MQTT_REMOVE" -> stream(account, parts[2]);
            case "STREAM.MQTT_SESSIONS" ->
                answer.putArray("sessions").addObject().put("client_id", "press");
            case "STREAM.SCHEDULES" -> answer.putArray("schedules");
            case "CONSUMER.STATUS", "CONSUMER.REDRIVE" -> consumerStatus(account, parts[2], parts[3], answer);
            case "STREAM.SUBJECTS" -> subjects(stream(account, parts[2]), body, answer);
            case "STREAM.DELETE" -> {
                stream(account, parts[2]);
                streams(account).remove(parts[2]);
                answer.put("success", true);
            }
            case "STREAM.PURGE" ->
                answer.put("purged", purge(stream(account, parts[2]), body)).put("success", true);
            case "STREAM.MSG" -> message(stream(account, parts[3]), parts[2], body, answer);
            case "CONSUMER.CREATE" -> answer.setAll(consumer(account, parts, body));
            case "CONSUMER.INFO" -> answer.setAll(consumer(stream(account, parts[2]), parts[3]));
            case "CONSUMER.LIST" ->
                list(
                        answer,
                        "consumers",
                        List.copyOf(stream(account, parts[2]).consumers.values()));
            case "CONSUMER.PAUSE" -> {
                ObjectNode paused = consumer(stream(account, parts[2]), parts[3]);
                ObjectNode config = (ObjectNode) paused.path("config");
                config.remove("pause_until");
                if (body.hasNonNull("pause_until")) {
                    config.set("pause_until", body.get("pause_until"));
                }
                paused.put("paused", body.hasNonNull("pause_until"));
                answer.put("paused", body.hasNonNull("pause_until"));
            }
            case "CONSUMER.RESET", "CONSUMER.UNPIN" -> answer.setAll(consumer(stream(account, parts[2]), parts[3]));
            case "CONSUMER.DELETE" -> {
                consumer(stream(account, parts[2]), parts[3]);
                stream(account, parts[2]).consumers.remove(parts[3]);
                answer.put("success", true);
            }
            default -> throw new IllegalArgumentException(String.join(".", parts));
        }
    }

    /** Sets the status of a stream, or of `<stream>.<consumer>`. */
    public synchronized void status(String account, String name, String document) {
        statuses.put(account + " " + name, parse(document.getBytes(StandardCharsets.UTF_8)));
    }

    /** Sets how far a consumer has delivered. */
    public synchronized void delivered(String account, String stream, String consumer, long seq) {
        consumer(stream(account, stream), consumer)
                .withObjectProperty("delivered")
                .put("stream_seq", seq);
    }

    private void consumerStatus(String account, String stream, String consumer, ObjectNode answer) {
        consumer(stream(account, stream), consumer);
        answer.putObject("redrive").put("state", "done");
        answer.setAll(status(account, stream + "." + consumer));
    }

    private static ObjectNode schemas(Stream stream, String verb, ObjectNode body) {
        if ("SET".equals(verb)) {
            stream.schemas = body;
        }
        return stream.schemas;
    }

    private ObjectNode status(String account, String name) {
        return statuses.getOrDefault(account + " " + name, json.createObjectNode());
    }

    private void subjects(Stream stream, ObjectNode body, ObjectNode answer) {
        String prefix = body.path("prefix").asText();
        String text = body.path("contains").asText().toLowerCase(Locale.ROOT);
        NavigableMap<String, Long> counts = new TreeMap<>();
        stream.messages.values().stream()
                .map(message -> message.path("subject").asText())
                .filter(subject -> matches(body.path("filter").asText(), subject))
                .filter(subject -> subject.startsWith(prefix)
                        && subject.substring(prefix.length())
                                .toLowerCase(Locale.ROOT)
                                .contains(text))
                .forEach(subject -> counts.merge(subject, 1L, Long::sum));
        ArrayNode page = answer.putArray("subjects");
        for (Map.Entry<String, Long> count :
                counts.tailMap(body.path("after").asText(), false).entrySet()) {
            page.addObject().put("subject", count.getKey()).put("messages", count.getValue());
            if (page.size() == body.path("limit").asInt()) {
                answer.put("next", count.getKey());
                break;
            }
        }
    }

    private final Set<String> unreachable = new HashSet<>();
    private final Map<String, ObjectNode> statuses = new HashMap<>();
    private int nodes = 1;
    private int lateAnswers;

    /** So many of the next creates are done, but their answers do not come in time. */
    public synchronized void answerLate(int times) {
        lateAnswers = times;
    }

    private ObjectNode create(String account, ObjectNode body) {
        Stream there = streams(account).get(body.path("name").asText());
        if (there != null) {
            if (!configured(body).equals(there.config)) {
                throw new Refusal(400, 10058, "stream name already in use with a different configuration");
            }
            return info(there);
        }
        refuseUnfit(account, body);

        Stream stream = new Stream();
        stream.config = configured(body);
        streams(account).put(body.path("name").asText(), stream);
        return info(stream);
    }

    private void refuseUnfit(String account, ObjectNode body) {
        for (JsonNode subject : body.path("subjects")) {
            if (streams(account).values().stream()
                    .filter(one -> !one.config.path("name").equals(body.path("name")))
                    .anyMatch(one -> keeps(one, subject.asText()))) {
                throw new Refusal(400, 10065, "subjects overlap with an existing stream");
            }
        }
        if (body.path("num_replicas").asInt() > nodes) {
            throw new Refusal(500, 10074, "replicas > 1 not supported in non-clustered mode");
        }
    }

    public synchronized void reachable(String account) {
        unreachable.remove(account);
    }

    /** No request of the account is answered from now on. */
    public synchronized void unreachable(String account) {
        unreachable.add(account);
    }

    /** How many replicas a stream may have from now on. */
    public synchronized void nodes(int count) {
        nodes = count;
    }

    /** The configuration as the broker has it. */
    public synchronized ObjectNode config(String account, String stream) {
        return stream(account, stream).config;
    }

    private static ObjectNode configured(ObjectNode body) {
        ObjectNode config = body.deepCopy();
        config.put("duplicate_window", 120_000_000_000L);
        config.put("a_field_of_tomorrow", "kept");
        return config;
    }

    private static long purge(Stream stream, ObjectNode body) {
        String filter = body.path("filter").asText(">");
        List<Long> hit = stream.messages.values().stream()
                .filter(message -> matches(filter, message.path("subject").asText()))
                .map(message -> message.path("seq").asLong())
                .filter(seq -> !body.hasNonNull("seq") || seq < body.path("seq").asLong())
                .sorted(Comparator.naturalOrder())
                .toList();
        int keep = Math.min(body.path("keep").asInt(), hit.size());
        hit.subList(0, hit.size() - keep).forEach(stream.messages::remove);
        return hit.size() - (long) keep;
    }

    private void message(Stream stream, String verb, ObjectNode body, ObjectNode answer) {
        long seq = body.path("seq").asLong();
        if ("DELETE".equals(verb)) {
            if (stream.messages.remove(seq) == null) {
                throw new Refusal(400, 10043, "no message found");
            }
            answer.put("success", true);
            return;
        }
        String filter = body.path("next_by_subj").asText(body.has("start_time") ? ">" : "");
        ObjectNode found = body.hasNonNull("last_by_subj")
                ? stream.messages.descendingMap().values().stream()
                        .filter(message -> message.path("subject")
                                .asText()
                                .equals(body.path("last_by_subj").asText()))
                        .findFirst()
                        .orElse(null)
                : filter.isEmpty()
                        ? stream.messages.get(seq)
                        : stream.messages.tailMap(seq).values().stream()
                                .filter(message ->
                                        matches(filter, message.path("subject").asText()))
                                .findFirst()
                                .orElse(null);
        if (found == null) {
            throw new Refusal(404, 10037, "no message found");
        }
        answer.set("message", found);
    }

    private ObjectNode consumer(String account, String[] parts, ObjectNode body) {
        Stream stream = stream(account, parts[2]);
        ObjectNode there = stream.consumers.get(parts[3]);
        if (there != null && "create".equals(body.path("action").asText())) {
            if (!there.path("config").equals(body.path("config"))) {
                throw new Refusal(400, 10148, "consumer already exists");
            }
            return there;
        }
        ObjectNode info = json.createObjectNode();
        info.put("stream_name", parts[2])
                .put("name", parts[3])
                .put("created", Instant.now().toString());
        info.set("config", body.path("config"));
        info.putObject("delivered").put("consumer_seq", 0).put("stream_seq", 0);
        info.putObject("ack_floor").put("consumer_seq", 0).put("stream_seq", 0);
        info.put("num_pending", stream.messages.size());
        stream.consumers.put(parts[3], info);
        return info;
    }

    private static ObjectNode consumer(Stream stream, String name) {
        ObjectNode consumer = stream.consumers.get(name);
        if (consumer == null) {
            throw new Refusal(404, 10014, "consumer not found");
        }
        return consumer;
    }

    private ObjectNode info(Stream stream) {
        ObjectNode info = json.createObjectNode();
        info.set("config", stream.config);
        info.put("created", stream.created);
        ObjectNode state = info.putObject("state");
        state.put("messages", stream.messages.size());
        state.put("bytes", 100L * stream.messages.size());
        state.put("first_seq", stream.messages.isEmpty() ? stream.last + 1 : stream.messages.firstKey());
        state.put("first_ts", stream.messages.isEmpty() ? "0001-01-01T00:00:00Z" : EPOCH);
        state.put("last_seq", stream.last);
        state.put("last_ts", stream.last == 0 ? "0001-01-01T00:00:00Z" : EPOCH);
        state.put("consumer_count", stream.consumers.size());
        return ConfigCodec.merge(info, stream.reported);
    }

    private void list(ObjectNode answer, String field, List<ObjectNode> rows) {
        ArrayNode out = answer.putArray(field);
        rows.forEach(out::add);
        answer.put("total", rows.size());
    }

    private Map<String, Stream> streams(String account) {
        return accounts.computeIfAbsent(account, id -> new TreeMap<>());
    }

    private List<Stream> listed(String account, ObjectNode query) {
        return streams(account).values().stream()
                .filter(one -> !MqttStreams.isMqtt(one.config.path("name").asText()))
                .filter(one -> !query.hasNonNull("subject")
                        || keeps(one, query.path("subject").asText()))
                .toList();
    }

    private Stream stream(String account, String name) {
        Stream stream = streams(account).get(name);
        if (stream == null) {
            throw new Refusal(404, 10059, "stream not found");
        }
        return stream;
    }

    private static boolean keeps(Stream stream, String subject) {
        for (JsonNode own : stream.config.path("subjects")) {
            if (matches(own.asText(), subject) || matches(subject, own.asText())) {
                return true;
            }
        }
        return false;
    }

    private static boolean matches(String filter, String subject) {
        String[] wanted = filter.split("\\.");
        String[] given = subject.split("\\.");
        for (int i = 0; i < wanted.length; i++) {
            if (">".equals(wanted[i])) {
                return given.length > i;
            }
            if (i >= given.length || !("*".equals(wanted[i]) || wanted[i].equals(given[i]))) {
                return false;
            }
        }
        return wanted.length == given.length;
    }

    protected ObjectNode parse(byte[] payload) {
        try {
            return payload.length == 0 ? json.createObjectNode() : (ObjectNode) json.readTree(payload);
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final int status;
        private final int code;

        Refusal(int status, int code, String message) {
            super(message);
            this.status = status;
            this.code = code;
        }
    }
}

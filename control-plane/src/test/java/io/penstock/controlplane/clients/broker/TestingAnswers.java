package io.penstock.controlplane.clients.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.clients.broker.Broker.Node;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.controlplane.testing.SampleOf;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** A broker that gives prepared answers and notes its requests. Answers are written as for {@link SampleOf#json}. */
public final class TestingAnswers implements Broker {
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final Map<String, Function<Request, String>> answers = new ConcurrentHashMap<>();

    public record Request(String subject, Map<String, String> headers, String payload) {
        public JsonNode body() {
            return parse(payload);
        }
    }

    public static String error(int status, int code, String description) {
        return "error:{code:%d,err_code:%d,description:'%s'}".formatted(status, code, description);
    }

    public static Map<String, String> headers(Messaging.Outgoing message) {
        Map<String, String> joined = new LinkedHashMap<>();
        message.headers().forEach((name, values) -> joined.put(name, String.join(",", values)));
        return joined;
    }

    private static JsonNode parse(String text) {
        return SampleOf.json(text.startsWith("{") ? text.substring(1, text.lastIndexOf('}')) : text);
    }

    /** Gives the answers in turn and repeats the last. A subject may leave out {@code $JS.API.}. */
    public void on(String subject, String... inTurn) {
        AtomicInteger turn = new AtomicInteger();
        on(subject, _ -> inTurn[Math.min(turn.getAndIncrement(), inTurn.length - 1)]);
    }

    /** A null answer counts as not prepared. */
    public void on(String subject, Function<Request, String> answer) {
        answers.put(shortened(subject), answer);
    }

    public void otherwise(String answer) {
        on("", answer);
    }

    public void fail(String subject, ErrorCode code) {
        on(subject, _ -> {
            throw ProblemException.of(code, "It failed.");
        });
    }

    public void forget(String subject) {
        answers.remove(shortened(subject));
    }

    public List<String> subjects() {
        return requests.stream().map(Request::subject).toList();
    }

    public List<Request> requests(String subject) {
        return requests.stream()
                .filter(request -> shortened(request.subject()).equals(shortened(subject)))
                .toList();
    }

    public List<JsonNode> bodies(String subject) {
        return requests(subject).stream().map(Request::body).toList();
    }

    public void note(Messaging.Outgoing message) {
        requests.add(new Request(message.subject(), headers(message), new String(message.payload(), UTF_8)));
    }

    /** Notes the request, and answers it if that is prepared. */
    public Optional<Reply> take(String subject, Map<String, String> headers, byte[] payload) {
        Request request = new Request(subject, Map.copyOf(headers), new String(payload, UTF_8));
        requests.add(request);
        return Optional.ofNullable(answers.getOrDefault(shortened(subject), answers.get("")))
                .map(answer -> answer.apply(request))
                .map(answer -> new Reply(Map.of(), parse(answer).toString().getBytes(UTF_8)));
    }

    private static String shortened(String subject) {
        return subject.replace("$JS.API.", "");
    }

    public JetStream jetStream() {
        return new JetStream(this);
    }

    public StreamSubjects streamSubjects() {
        return new StreamSubjects(jetStream());
    }

    public StreamScans scans() {
        return new StreamScans(this, jetStream(), new ObjectMapper());
    }

    public Statuses statuses() {
        return new Statuses(jetStream());
    }

    /** Plays a stream of messages without content, whose subjects these are by sequence. */
    public void stores(String stream, Map<Long, String> subjects) {
        on(
                "STREAM.MSG.GET." + stream,
                request -> new TreeMap<>(subjects)
                        .tailMap(request.body().path("seq").asLong()).entrySet().stream()
                                .filter(one -> SubjectPatterns.isWithin(
                                        one.getValue(),
                                        request.body().path("next_by_subj").asText(">")))
                                .findFirst()
                                .map(one -> "message:{seq:%d,subject:'%s',time:'%s'}"
                                        .formatted(one.getKey(), one.getValue(), SampleOf.START))
                                .orElse(error(404, 10037, "no message found")));
    }

    @Override
    public Reply request(String accountId, String subject, byte[] payload) {
        return request(accountId, subject, Map.of(), payload);
    }

    @Override
    public Reply request(String accountId, String subject, Map<String, String> headers, byte[] payload) {
        if (headers.containsKey(TestingScans.HEADER)) {
            return TestingScans.answer(
                    headers.get(TestingScans.HEADER), payload, get -> request(accountId, subject, get));
        }
        return take(subject, headers, payload).orElseThrow(() -> new AssertionError("no answer for " + subject));
    }

    @Override
    public Optional<Long> connections(String accountId) {
        return Optional.empty();
    }

    @Override
    public List<Node> nodes(String accountId) {
        return List.of();
    }

    @Override
    public Optional<String> serverVersion() {
        return Optional.empty();
    }
}

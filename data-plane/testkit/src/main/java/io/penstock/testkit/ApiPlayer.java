package io.penstock.testkit;

import io.penstock.testkit.ApiScript.Step;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Plays a script against a server and writes down what it answered, without what must differ between servers. */
public final class ApiPlayer implements AutoCloseable {
    /** Begins the answer to an "await", "skip" or "keep" that found nothing. */
    public static final String MISSED = "(missed) ";

    private static final long POLL_NANOS = 10_000_000;
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration QUIET = Duration.ofMillis(1_500);

    private final WireClient client;
    private int inbox;
    private int lastSubscription;
    private String lastAck = "";
    private final Deque<String> aside = new ArrayDeque<>();
    private final List<String> answered = new ArrayList<>();
    private final Map<String, String> kept = new LinkedHashMap<>();

    /** The name of every value that was kept, longest first since one may contain another. */
    private final Map<String, String> names =
            new TreeMap<>(Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()));

    private ApiPlayer(int port, String connect) {
        client = new WireClient(port);
        client.read(LIMIT);
        client.send("CONNECT {\"verbose\":false,\"pedantic\":false,\"headers\":true,\"no_responders\":true" + connect
                + "}\r\nSUB _INBOX.wire.* 1\r\nPING\r\n");
        String pong = read(LIMIT);
        if (!pong.equals("PONG")) {
            throw new IllegalStateException("instead of PONG the server sent " + pong);
        }
    }

    /** The transcript of the script: each line, then the answers to it. */
    public static List<String> play(ApiScript script, int port) {
        return play(script, port, "");
    }

    /** The same with more fields of CONNECT, such as {@code ,"user":"a","pass":"b"}. */
    public static List<String> play(ApiScript script, int port, String connect) {
        List<String> transcript = new ArrayList<>();
        try (ApiPlayer player = new ApiPlayer(port, connect)) {
            List<List<String>> answers = new ArrayList<>();
            for (Step step : script.steps()) {
                answers.add(player.play(step));
                player.answered.addAll(answers.getLast());
            }
            for (int i = 0; i < answers.size(); i++) {
                transcript.add(script.steps().get(i).source());
                answers.get(i).forEach(answer -> transcript.add("    " + player.normalise(answer)));
            }
        }
        return transcript;
    }

    private String normalise(String answer) {
        String text = answer;
        for (Map.Entry<String, String> name : names.entrySet()) {
            text = text.replace(name.getKey(), "<" + name.getValue() + ">");
        }
        return Normaliser.normalise(text);
    }

    private String expand(String template) {
        String text = template;
        for (Map.Entry<String, String> value : kept.entrySet()) {
            text = text.replace("${" + value.getKey() + "}", value.getValue());
        }
        return text;
    }

    private List<String> play(Step step) {
        return switch (step.kind()) {
            case REQUEST -> {
                String reply = nextInbox();
                send(step, reply);
                yield List.of(answer(reply));
            }
            case PUBLISH -> {
                send(step, "");
                yield List.of();
            }
            case SEND -> {
                send(step, expand(step.argument()));
                yield List.of();
            }
            case AWAIT -> List.of(await(step));
            case SKIP -> List.of(skipTo(expand(step.argument())));
            case KEEP -> keep(step.argument(), Pattern.compile(step.body()));
            case PULL -> {
                send(step, nextInbox());
                yield gather(step.count());
            }
            case LISTEN -> {
                lastSubscription = 100 + inbox++;
                client.send("SUB " + expand(step.subject()) + " " + lastSubscription + "\r\n");
                yield List.of();
            }
            case UNLISTEN -> {
                client.send("UNSUB " + lastSubscription + "\r\n");
                yield List.of();
            }
            case COLLECT -> gather(step.count());
            case ACK -> {
                String reply = nextInbox();
                client.send(
                        "PUB " + lastAck + " " + reply + " " + step.body().length() + "\r\n" + step.body() + "\r\n");
                yield List.of(answer(reply));
            }
        };
    }

    private String await(Step step) {
        String reply = nextInbox();
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            send(step, reply);
            String answer = answer(reply);
            String text = step.argument();
            if (text.startsWith("!") ? !answer.contains(text.substring(1)) : answer.contains(text)) {
                return answer;
            }
            if (System.nanoTime() > deadline) {
                return MISSED + answer;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private String skipTo(String text) {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            String item = aside.isEmpty() ? read(LIMIT) : aside.removeFirst();
            if (item.contains(text)) {
                return item;
            }
            if (item.equals(WireClient.CLOSED) || System.nanoTime() > deadline) {
                return MISSED + item;
            }
        }
    }

    private List<String> keep(String name, Pattern pattern) {
        for (String answer : answered.reversed()) {
            Matcher matcher = pattern.matcher(answer);
            if (matcher.find()) {
                kept.put(name, matcher.group(1));
                names.putIfAbsent(matcher.group(1), name);
                return List.of();
            }
        }
        return List.of(MISSED + pattern);
    }

    /** The answer on this inbox; what comes on other subscriptions meanwhile waits for "collect": no order is promised. */
    private String answer(String reply) {
        String item = read(LIMIT);
        while (!item.equals(WireClient.SILENCE)
                && !item.equals(WireClient.CLOSED)
                && !item.contains(" " + reply + " ")) {
            aside.add(item);
            item = read(LIMIT);
        }
        return item;
    }

    private List<String> gather(int count) {
        List<String> answers = new ArrayList<>();
        while (answers.size() < count) {
            String answer = aside.isEmpty() ? read(answers.isEmpty() ? LIMIT : QUIET) : aside.removeFirst();
            answers.add(answer);
            if (answer.equals(WireClient.SILENCE)
                    || answer.contains("|NATS/1.0 4")
                    || answer.contains("|NATS/1.0 204")) {
                break;
            }
        }
        return answers;
    }

    private String read(Duration limit) {
        String item = client.read(limit);
        while (item.equals("PING")) {
            client.send("PONG\r\n");
            item = client.read(limit);
        }
        String[] fields = item.split("\\|", 2)[0].split(" ");
        if (fields.length > 3 && fields[3].startsWith("$JS.ACK.")) {
            lastAck = fields[3];
        }
        return item;
    }

    private String nextInbox() {
        return "_INBOX.wire." + inbox++;
    }

    private void send(Step step, String reply) {
        String to = expand(step.subject()) + (reply.isEmpty() ? "" : " " + reply);
        String body = expand(step.body());
        if (step.headers().isEmpty()) {
            client.send("PUB " + to + " " + body.length() + "\r\n" + body + "\r\n");
            return;
        }
        // A first header that begins with the version is the status line.
        String version = step.headers().getFirst().startsWith("NATS/1.0") ? "" : "NATS/1.0\r\n";
        String block = version + expand(String.join("\r\n", step.headers())) + "\r\n\r\n";
        int total = block.length() + body.length();
        client.send("HPUB " + to + " " + block.length() + " " + total + "\r\n" + block + body + "\r\n");
    }

    @Override
    public void close() {
        client.close();
    }
}

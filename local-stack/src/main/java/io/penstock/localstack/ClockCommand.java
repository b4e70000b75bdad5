package io.penstock.localstack;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.service.Stack;
import io.penstock.statement.Statement;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows or moves billing's clock. The other services and the nodes keep real time. */
@Command(
        name = "clock",
        mixinStandardHelpOptions = true,
        description = "Prints billing's time, after moving it forward if asked. A move cannot be undone.")
final class ClockCommand implements Callable<Integer> {
    private static final String PATH = "/internal/v1/clock";
    private static final Pattern STEP = Pattern.compile("(\\d{1,9}) *([dhs]|min)");

    @Mixin
    private HomeOption home;

    @Option(names = "--advance", description = "A whole number with d, h, min or s, such as 35d.")
    private String advance;

    @Option(names = "--to", description = "A day (2027-02-04, midnight UTC) or a time (2027-02-04T12:00:00Z).")
    private String to;

    @Override
    public Integer call() throws InterruptedException {
        String body = body();
        Stack stack = home.startedStack();
        String method = body.isEmpty() ? "GET" : "POST";
        StatementSecret secret =
                StatementSecret.parse("billing's secret", stack.secrets().billingStatement());
        String statement = new StatementSigner("control-plane", secret)
                .sign(new Statement("local-stack", "clock", "-"), method, PATH, body.getBytes(UTF_8), Instant.now());
        HttpRequest request = HttpRequest.newBuilder(URI.create(stack.billingUrl() + PATH))
                .timeout(Duration.ofSeconds(30))
                .header("Content-Type", "application/json")
                .header(StatementSigner.HEADER, statement)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            JsonNode answer = new ObjectMapper().readTree(response.body());
            if (response.statusCode() != 200) {
                throw new StackException(
                        "billing refused: " + answer.path("detail").asText());
            }
            System.out.println(answer.get("now").asText());
            return 0;
        } catch (IOException e) {
            throw new StackException(
                    "billing does not answer: run " + stack.home().command("up"), e);
        }
    }

    private String body() {
        if (advance != null && to != null) {
            throw new StackException("give --advance or --to, not both");
        }
        if (advance != null) {
            return "{\"advance_seconds\":" + step(advance).toSeconds() + "}";
        }
        return to == null ? "" : "{\"to\":\"" + time(to) + "\"}";
    }

    static Duration step(String text) {
        Matcher step = STEP.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!step.matches()) {
            throw new StackException("--advance takes a whole number with d, h, min or s, such as 35d, not " + text);
        }
        long count = Long.parseLong(step.group(1));
        return switch (step.group(2)) {
            case "d" -> Duration.ofDays(count);
            case "h" -> Duration.ofHours(count);
            case "min" -> Duration.ofMinutes(count);
            default -> Duration.ofSeconds(count);
        };
    }

    static Instant time(String text) {
        String clean = text.strip();
        try {
            return clean.contains(":")
                    ? OffsetDateTime.parse(clean).toInstant()
                    : LocalDate.parse(clean).atStartOfDay().toInstant(ZoneOffset.UTC);
        } catch (DateTimeParseException e) {
            throw new StackException("--to takes 2027-02-04 or 2027-02-04T12:00:00Z, not " + text, e);
        }
    }
}

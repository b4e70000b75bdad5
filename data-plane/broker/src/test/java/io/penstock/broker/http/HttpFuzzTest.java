package io.penstock.broker.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Damages good input at random. It must be refused, or become exactly the operations that its route stands for. */
class HttpFuzzTest {
    private static final int ROUNDS = 4_000;
    private static final String RECEIPT = "$JS.ACK.S.c.1.2.3.1700000000000000000.0";
    private static final List<String> PIECES = List.of(
            " ",
            "\t",
            "\r\n",
            "\n",
            "\0",
            "ÿ",
            "%",
            "%20",
            "%0a",
            "%0D",
            "%2e",
            "%2F",
            ".",
            "/",
            "*",
            ">",
            "-",
            "\"",
            "\\r\\n",
            "\\u0020",
            "\\ud800",
            "{",
            "}",
            "[",
            ",",
            "null",
            "1e99",
            "99999999999999999999",
            "PUB a 0\r\n\r\n");

    private final Random random = new Random(1);

    private String damaged(String text) {
        StringBuilder result = new StringBuilder(text);
        for (int changes = random.nextInt(3); changes > 0; changes--) {
            int at = random.nextInt(result.length() + 1);
            result.replace(at, at + random.nextInt(2), PIECES.get(random.nextInt(PIECES.size())));
        }
        return result.toString();
    }

    /** Splits operations as a server does, and returns their subjects. */
    private static List<String> subjects(ByteBuf operations) {
        String text = operations.toString(ISO_8859_1);
        List<String> subjects = new ArrayList<>();
        int at = 0;
        while (at < text.length()) {
            int end = text.indexOf('\n', at) + 1;
            String[] fields = text.substring(at, end - 2).split("[ \t\r]", -1);
            assertThat(fields[0]).isIn("PUB", "HPUB");
            assertThat(fields).hasSize(fields[0].equals("PUB") ? 4 : 5);
            assertThat(fields[2]).startsWith("reply");
            subjects.add(fields[1]);
            at = end + Integer.parseInt(fields[fields.length - 1]) + 2;
            assertThat(text.substring(at - 2, at)).isEqualTo("\r\n");
        }
        return subjects;
    }

    private void fuzz(String path, String body, String subjectPattern) {
        int refused = 0;
        for (int round = 0; round < ROUNDS; round++) {
            HttpHeaders headers = DefaultHttpHeadersFactory.headersFactory()
                    .withValidation(false)
                    .newHeaders()
                    .add(damaged(round % 2 == 0 ? "nats-msg-id" : "Penstock-Header-a"), damaged("value"));
            try {
                Call call = Route.parse(round % 2 == 0 ? damaged(path) : path)
                        .call(headers, Call.wire(damaged(body)), _ -> true);
                assertThat(subjects(call.begin("reply")))
                        .singleElement()
                        .asString()
                        .matches(subjectPattern);
            } catch (RequestException e) {
                assertThat(Json.read(e.problem.toJson("1")).path("status").asInt())
                        .isBetween(400, 422);
                refused++;
            }
        }
        assertThat(refused).isBetween(ROUNDS / 10, ROUNDS * 9 / 10);
    }

    @Test
    void aPublishIsOneMessage() {
        fuzz("/v1/publish/jobs.a", "body", "\\S+");
    }

    @Test
    void aFetchIsOnePull() {
        fuzz("/v1/fetch/S/c", "{\"batch\":2,\"wait\":\"1s\"}", "\\$JS\\.API\\.CONSUMER\\.MSG\\.NEXT(\\.[^.\\s]+){2}");
    }

    @Test
    void anAckGoesToAnAckSubject() {
        for (String rest : List.of("\"action\":\"nak\",\"delay\":\"1s\"", "\"action\":\"term\",\"reason\":\"bad\"")) {
            fuzz(
                    "/v1/acks",
                    "{\"acks\":[{\"receipt\":\"" + RECEIPT + "\"," + rest + "}]}",
                    "\\$JS\\.ACK(\\.[^.\\s]+){7,}");
        }
    }

    @Test
    void anyMessageSurvivesInPiecesOfAnySize() {
        List<Received> read = new ArrayList<>();
        OutputReader reader = new OutputReader(new OutputReader.Sink() {
            @Override
            public void message(Received message) {
                read.add(message);
            }

            @Override
            public void error(String text) {
                throw new AssertionError(text);
            }

            @Override
            public void ping() {
                throw new AssertionError("a payload was read as PING");
            }

            @Override
            public void pong() {
                throw new AssertionError("a payload was read as PONG");
            }
        });
        for (int round = 0; round < ROUNDS; round++) {
            String payload = damaged(round % 3 == 0 ? "" : "\r\nPONG\r\n-ERR 'x'\r\nÃ¤");
            String headers = round % 2 == 0 ? "" : damaged("NATS/1.0\r\na: b\r\n\r\n");
            String sizes = (headers.isEmpty() ? "" : headers.length() + " ") + (headers.length() + payload.length());
            ByteBuf wire = Call.wire((headers.isEmpty() ? "" : "H") + "MSG a 1 " + RECEIPT + " " + sizes + "\r\n"
                    + headers + payload + "\r\n");
            while (wire.isReadable()) {
                reader.read(wire.readSlice(1 + random.nextInt(wire.readableBytes())));
            }
            assertThat(read).hasSize(1);
            JsonNode content = Json.read(MessageJson.of(read.removeFirst())).get("payload");
            String data = content.get("data").asText();
            assertThat(
                            content.get("encoding").asText().equals("utf8")
                                    ? data.getBytes(UTF_8)
                                    : Base64.getDecoder().decode(data))
                    .isEqualTo(payload.getBytes(ISO_8859_1));
        }
    }
}

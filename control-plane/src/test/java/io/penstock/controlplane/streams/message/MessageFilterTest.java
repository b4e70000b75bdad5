package io.penstock.controlplane.streams.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.broker.StreamScans;
import io.penstock.support.problem.ProblemException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class MessageFilterTest {
    private static final String ORDER = """
            {"id":1541815603606036481,"big":18446744073709551615,"huge":123456789012345678901234567890,"total":4410.50,
             "name":"Müller","url":"a\\/b","code":"\\u0041B-7","n":1.2e3,"none":null,"items":[{"sku":"x"},{"sku":"y"}]}""";

    static RawMessage message(String payload) {
        return new RawMessage(
                7,
                Instant.parse("2026-03-01T09:00:00Z"),
                "orders.eu",
                "NATS/1.0\r\nX-Tenant: Acme\r\n\r\n".getBytes(UTF_8),
                payload.getBytes(UTF_8));
    }

    /** A match must also pass the broker, which gets only the filter's texts. */
    private static boolean finds(String text, String expression, String payload) {
        MessageFilter filter = new MessageFilter(text, expression);
        RawMessage message = message(payload);
        boolean matches = filter.test(message);
        assertThat(filter.firstFailure()).as(expression).isNull();
        assertThat(String.join("", filter.texts()).getBytes(UTF_8).length)
                .isLessThanOrEqualTo(StreamScans.MAX_TEXT_BYTES);
        if (matches && !filter.texts().isEmpty()) {
            String whole =
                    (message.subject() + new String(message.headers(), UTF_8) + payload).toLowerCase(Locale.ROOT);
            assertThat(filter.texts()).anyMatch(part -> whole.contains(part.toLowerCase(Locale.ROOT)));
        }
        return matches;
    }

    @Test
    void textIsFoundInPayloadHeadersAndSubjectInAnyCase() {
        assertThat(List.of(" MÜLLER ", "x-tenant: acme", "ORDERS.eu", "6036481"))
                .allMatch(t -> finds(t, null, ORDER));
        assertThat(List.of("Muller", "NATS/1.0", "orders.*")).noneMatch(t -> finds(t, null, ORDER));
        assertThat(finds("注文".repeat(40), null, "注文".repeat(41))).isTrue();
        assertThat(finds("MÜLLER", null, "\"M\\u00fcller\"")).isTrue();
        assertThat(finds("注文", null, "\"\\u6ce8\\u6587\"")).isTrue();
        assertThat(finds("ЗАКАЗ", null, "заказ")).isTrue();
        assertThat(new MessageFilter("ЗАКАЗ", null).texts()).isEmpty();
    }

    @Test
    void textIsFoundHoweverJsonEscapesIt() {
        assertThat(finds("at&t", null, "{\"firm\":\"AT\\u0026T\"}")).isTrue();
        assertThat(finds("<b>", null, "\"\\u003Cb\\u003E\"")).isTrue();
        assertThat(finds("https://a/b", null, "\"https:\\/\\/a\\/b\"")).isTrue();
        assertThat(finds("say \"hi\"", null, "\"say \\\"hi\\\"\"")).isTrue();
        assertThat(finds("C:\\new", null, "\"C:\\\\new\"")).isTrue();
        assertThat(finds("a\tb", null, "\"a\\tb\"")).isTrue();
        assertThat(finds("AB-7", null, ORDER)).isTrue();
        assertThat(finds("😀".repeat(20), null, "\\ud83d\\ude00".repeat(20))).isTrue();
        assertThat(finds("AT&T", null, "{\"body\":\"{\\\"firm\\\":\\\"AT\\\\u0026T\\\"}\"}"))
                .isTrue();
        assertThat(finds("AT\\u0026T", null, "\"AT\\u0026T\"")).isTrue();
        assertThat(finds("AT&T", null, "\"AT\\u0027T\\x\\")).isFalse();
    }

    @Test
    void expressionsSeeEveryPartOfAMessage() {
        assertThat(List.of(
                        "json.total > 100 && headers['X-Tenant'] == 'Acme'",
                        "json.items.exists(i, i.sku == 'y') && json.none == null && !has(json.other)",
                        "subject.startsWith('orders.') && seq == 7 && size > 100",
                        "time > timestamp('2026-03-01T08:00:00Z')",
                        "text.contains('4410.50') && json.name.matches('^M.l+er$')",
                        "json.code == 'AB-7'",
                        "'a/b' == json['url']",
                        "json.n == 1200",
                        "json.name == 'nobody' || json.total == 4410.5"))
                .allMatch(expression -> finds(null, expression, ORDER));
        assertThat(finds("nobody", "seq == 7", ORDER)).isFalse();
    }

    @Test
    void arithmeticDoesNotDependOnHowANumberIsWritten() {
        for (String kg : List.of("31", "31.0", "3.1e1")) {
            assertThat(List.of(
                            "json.kg * 2.0 > 61.0",
                            "json.kg * 2 == 62",
                            "0.5 + json.kg - 1 == 30.5",
                            "json.kg / 2 > 15 && json.kg / 2.0 == 15.5",
                            "[json.kg].all(x, (x + 2) / 2 == 16.5)",
                            "int(json.kg) / 2 == 15 && seq / 2 == 3"))
                    .allMatch(expression -> finds(null, expression, "{\"kg\":" + kg + "}"));
        }
        assertThat(finds(
                        null, "json.id / 1 - 1541815603606036480 == 1 && json.name + json.code == 'MüllerAB-7'", ORDER))
                .isTrue();
        MessageFilter byZero = new MessageFilter(null, "json.id / 0 > 1");
        assertThat(byZero.test(message(ORDER))).isFalse();
        assertThat(byZero.failures()).isEqualTo(1);
    }

    @Test
    void bigIntegersCompareExactly() {
        assertThat(List.of(
                        "json.id == 1541815603606036481",
                        "json.id > 1541815603606036480",
                        "json.big == 18446744073709551615u",
                        "json.huge == '123456789012345678901234567890'"))
                .allMatch(expression -> finds(null, expression, ORDER));
        assertThat(List.of("json.id == 1541815603606036480", "json.big == 18446744073709551614u"))
                .noneMatch(expression -> finds(null, expression, ORDER));
    }

    @Test
    void aComparisonThatMustHoldNarrowsTheScan() {
        assertThat(new MessageFilter(null, "json.total > 1 && json.order.id == 'A-17'").texts())
                .containsExactly("A-17", "\\u");
        assertThat(new MessageFilter(null, "json.id == 'a' || seq == 1").texts())
                .isEmpty();
        assertThat(new MessageFilter(null, "!(json.id == 'a')").texts()).isEmpty();
    }

    @Test
    void aMessageOnWhichTheExpressionFailsIsCountedAndDoesNotMatch() {
        MessageFilter filter = new MessageFilter(null, "json.totl > 1");
        assertThat(filter.test(message("{} trailing"))).isFalse();
        assertThat(filter.test(message(ORDER))).isFalse();
        assertThat(filter.test(message("[".repeat(10_000)))).isFalse();
        assertThat(filter.failures()).isEqualTo(3);
        assertThat(filter.firstFailure()).isEqualTo("Message 7: the payload is not JSON");

        MessageFilter typo = new MessageFilter(null, "json.totl > 1");
        typo.test(message(ORDER));
        assertThat(typo.firstFailure()).contains("totl");
    }

    @Test
    void aMistakeNamesItsPlace() {
        refused("seq == 1 &&\n  payload == 'x'", "line 2, column 3: undeclared reference to 'payload'");
        refused("json.id = 5", "line 1, column 9");
        refused("seq + 1", "bool");
        refused("text.contains(text)", "column 15: contains takes a text in quotes");
        refused("text.matches('(')", "column 14");
        refused("text.matches('((a{1000}){1000}){1000}')", "too large");
        refused("[1].map(x, x) == [1]", "map");
        refused("true" + " ".repeat(Expression.MAX_CHARACTERS), "at most 1000");
    }

    private static void refused(String expression, String reason) {
        assertThatThrownBy(() -> new MessageFilter(null, expression))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void theCostForOneMessageIsBounded() {
        String numbers = "[" + "1,".repeat(999) + "1]";
        for (String expression : List.of(
                "json.all(a, json.all(b, json.all(c, a == c))) || true",
                "json.all(a, size(text + text + text + text) > 0)")) {
            MessageFilter filter = new MessageFilter(null, expression);
            assertThat(filter.test(message(numbers))).isFalse();
            assertThat(filter.firstFailure()).endsWith("too many steps");
        }
    }
}

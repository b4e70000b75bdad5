package io.penstock.schema;

import static io.penstock.schema.Samples.bound;
import static io.penstock.schema.Samples.parse;
import static io.penstock.schema.Samples.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.schema.check.CompiledBundle;
import io.penstock.schema.check.MessageCheck;
import io.penstock.schema.format.Budget;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A check gives up its thread after each turn, whatever the schema and the message are. */
@Isolated("looks at all threads of the JVM")
class MessageCheckTest {
    private static final String ANY = "{'items':{'$ref':'#'}}";
    private static final String NESTED = "[".repeat(40) + "]".repeat(40);

    private static MessageCheck start(String schema, String json) {
        CompiledBundle bundle = bound(parse(SchemaType.JSON, schema));
        byte[] payload = quoted(json).getBytes(StandardCharsets.UTF_8);
        return bundle.check(bundle.bundle().bindingFor("a"), null, payload, 0, payload.length);
    }

    private static int turns(MessageCheck check) {
        int turns = 1;
        while (check.nextTurn() == null) {
            turns++;
        }
        return turns;
    }

    private static List<Thread> checkThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("schema-check"))
                .toList();
    }

    @Test
    void anOrdinaryMessageTakesOneTurn() {
        assertThat(turns(start("{'items':{'pattern':'^a+$'}}", "[" + "'aaaa',".repeat(500) + "'a']")))
                .isOne();
    }

    @Test
    void aCostlyCheckIsCutIntoTurnsAndEndsWithTheStepsOfItsSize() {
        String text = "'" + "a".repeat(10_000) + "'";
        for (List<String> costly : List.of(
                List.of("{'allOf':[" + ANY + "," + ANY + "]}", NESTED + " ".repeat(10_000)),
                List.of("{'pattern':'a{900}b'}", text),
                List.of("{'pattern':'(?=.*(?=.*b))'}", text),
                List.of("{'patternProperties':{'(?<=b.*)a':{}}}", "{" + text + ":1}"))) {
            long steps = Budget.MESSAGE_STEPS
                    + (long) Budget.STEPS_PER_PAYLOAD_BYTE * costly.getLast().length();
            assertThat((long) turns(start(costly.getFirst(), costly.getLast())))
                    .as(costly.getFirst())
                    .isBetween(steps / Budget.TURN_STEPS - 1, steps / Budget.TURN_STEPS + 2);
            assertThat(Samples.describe(start(costly.getFirst(), costly.getLast())))
                    .endsWith("more than " + steps + " steps");
        }
    }

    @Test
    void theLibrariesLoopsOverALargeValueTakeTurnsToo() {
        int count = 5 * Budget.TURN_STEPS;
        String array = "[" + "1,".repeat(count) + "1]";
        String object =
                IntStream.range(0, count).mapToObj(i -> "'" + i + "':1").collect(Collectors.joining(",", "{", "}"));
        assertThat(turns(start("{'items':{}}", array)) - turns(start("{}", array)))
                .isGreaterThanOrEqualTo(5);
        assertThat(turns(start("{'additionalProperties':{}}", object)) - turns(start("{}", object)))
                .isGreaterThanOrEqualTo(10);
        // Characters of three bytes straddle the slices in which text is decoded.
        String text = "'" + "€".repeat(1 << 20) + "'";
        assertThat(turns(start("{}", text))).isGreaterThanOrEqualTo(8);
        assertThat(Samples.describe(start("{'minLength':1048576,'maxLength':1048576}", text)))
                .isEqualTo("valid");
    }

    @Test
    void keepsNoAnnotationsOfTheItemsThatItHasPassed() {
        String closed = "{'$schema':'https://json-schema.org/draft/2020-12/schema','items':{'$ref':'#'},"
                + "'allOf':[{'properties':{'a':{'$ref':'#'}}},{'properties':{'b':{}}}],'unevaluatedProperties':false}";
        String items = "[" + "{'a':{'b':1},'b':1},".repeat(5_000);
        MessageCheck check = start(closed, items + "{}]");
        long most = 0;
        while (check.nextTurn() == null) {
            most = Math.max(most, check.memoryBytes());
        }
        assertThat(most).isBetween(2L << 20, 6L << 20);
        assertThat(Samples.describe(start(closed, items + "{}]"))).isEqualTo("valid");
        assertThat(Samples.describe(start(closed, items + "{'a':{'c':1}}]"))).contains("at $[5000].a");
    }

    @Test
    void reportsTheMemoryOfItsTreeAndEndsItsThreadWhenClosed() throws InterruptedException {
        try (MessageCheck check = start("{}", "[" + "{},".repeat(300_000) + "{}]")) {
            for (int i = 0; i < 12; i++) {
                assertThat(check.nextTurn()).isNull();
            }
            assertThat(check.memoryBytes()).isBetween(10L << 20, 50L << 20);
            assertThat(checkThreads()).isNotEmpty();
        }
        for (Thread thread : checkThreads()) {
            thread.join(10_000);
        }
        assertThat(checkThreads()).isEmpty();
    }
}

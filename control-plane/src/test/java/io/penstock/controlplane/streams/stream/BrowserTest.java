package io.penstock.controlplane.streams.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.clients.broker.TestingAnswers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrowserTest {
    private final TestingAnswers broker = new TestingAnswers();
    private final Browser browser = new Browser(broker.jetStream(), broker.scans());
    private final Map<Long, String> stored = new TreeMap<>();

    /** The sparse end makes a window grow until it holds too much of the dense start. */
    @ParameterizedTest
    @CsvSource({"3, >", "3, odd", "100, >"})
    void pagesInBothDirectionsHaveEachMessageOnce(int size, String subject) {
        LongStream.concat(LongStream.rangeClosed(5, 260), LongStream.of(1_021, 1_023))
                .forEach(seq -> stored.put(seq, seq % 2 == 1 ? "odd" : "even"));
        broker.stores("S", stored);
        broker.on("STREAM.INFO.S", "state:{first_seq:5,last_seq:1023}");
        Browser.Query query = new Browser.Query("acct", "S", subject, 0);
        List<Long> expected = stored.keySet().stream()
                .filter(seq -> subject.equals(">") || seq % 2 == 1)
                .toList();

        assertThat(pages(size, from -> browser.forward(query, from, size))).isEqualTo(expected);
        assertThat(pages(size, before -> browser.backward(query, before, size))).isEqualTo(expected.reversed());
    }

    private static List<Long> pages(int size, Function<Long, Browser.Result> read) {
        List<Long> all = new ArrayList<>();
        for (String next = "0"; next != null; ) {
            Browser.Result page = read.apply(Long.valueOf(next));
            page.messages().forEach(message -> all.add(Long.valueOf(message.seq())));
            assertThat(page.messages()).hasSizeLessThanOrEqualTo(size);
            assertThat(all).doesNotHaveDuplicates();
            next = page.next();
        }
        return all;
    }
}

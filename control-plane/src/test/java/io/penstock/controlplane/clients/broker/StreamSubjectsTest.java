package io.penstock.controlplane.clients.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamSubjects.Page;
import io.penstock.controlplane.clients.broker.StreamSubjects.Query;
import io.penstock.controlplane.clients.broker.StreamSubjects.Subject;
import io.penstock.controlplane.testing.TestingBroker;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StreamSubjectsTest {
    private static final Query ALL = new Query("a", "S", ">");

    private final List<String> requests = new ArrayList<>();
    private List<String> stored = List.of();
    private int scannedPerPage = Integer.MAX_VALUE;
    private int subjectsSent;
    private boolean busy;
    private final StreamSubjects subjects = new StreamSubjects(new JetStream(new TestingPagingBroker()));

    @Test
    void pageOfALargeStreamCostsOneSmallRequest() {
        store(200_000);

        Page<String> page = list(ALL, name(99), 10);

        assertThat(page.rows()).hasSize(10).startsWith(name(100));
        assertThat(page.next()).isEqualTo(name(109));
        assertThat(requests).containsExactly("SUBJECTS");
        assertThat(subjectsSent).isEqualTo(11);
    }

    @Test
    void pagesGiveEverySubjectOnceInByteOrder() {
        scannedPerPage = 1;
        stored = List.of("a", "b", "\uFB00", "\uD83D\uDE00");

        Page<String> first = list(ALL, null, 2);
        Page<String> second = list(ALL, first.next(), 2);

        assertThat(first.rows()).containsExactly("a", "b");
        assertThat(second).isEqualTo(new Page<>(stored.subList(2, 4), null));
        assertThat(subjects.sum(ALL, Subject::messages)).hasValue(8);
    }

    @Test
    void listingOfDeletedKeysEndsEarlyAndGoesOnFromThere() {
        store(StreamSubjects.MAX_VISITED + 1);
        String live = stored.getLast();

        Page<String> first = subjects.list(
                ALL, null, 10, subject -> Optional.of(subject.name()).filter(live::equals));

        assertThat(first.rows()).isEmpty();
        assertThat(list(ALL, first.next(), 10)).isEqualTo(new Page<>(List.of(live), null));
    }

    @Test
    void emptyPagesOfTheBrokerAreFollowedUpToABound() {
        store(StreamSubjects.MAX_PAGES_LISTED + 5);
        scannedPerPage = 1;
        Query last = new Query("a", "S", stored.getLast());

        Page<String> first = list(last, null, 10);

        assertThat(first.rows()).isEmpty();
        assertThat(list(last, first.next(), 10).rows()).containsExactly(stored.getLast());

        store(StreamSubjects.MAX_PAGES_SUMMED + 1);
        assertThat(subjects.sum(last, Subject::messages)).isEmpty();
    }

    @Test
    void aBusyBrokerGetsNoFurtherRequest() {
        busy = true;

        assertThatThrownBy(() -> list(ALL, null, 1)).hasMessageContaining("no answer");
        assertThat(requests).containsExactly("SUBJECTS");
    }

    private Page<String> list(Query query, String after, int size) {
        return subjects.list(query, after, size, subject -> Optional.of(subject.name()));
    }

    private void store(int count) {
        stored = IntStream.range(0, count).mapToObj(StreamSubjectsTest::name).toList();
    }

    private static String name(int number) {
        return "k" + (1_000_000 + number);
    }

    /** One stream with two messages on each stored subject. A filter is {@code >} or one subject. */
    private final class TestingPagingBroker extends TestingBroker {
        @Override
        public synchronized Reply request(String account, String subject, byte[] payload) {
            String request = subject.split("\\.", -1)[3];
            requests.add(request);
            if (busy) {
                throw ProblemException.of(ErrorCode.BROKER_TIMEOUT, "no answer");
            }
            JsonNode answer = page(parse(payload));
            return new Reply(Map.of(), answer.toString().getBytes(UTF_8));
        }

        private JsonNode page(JsonNode request) {
            ObjectNode answer = JsonNodeFactory.instance.objectNode();
            ArrayNode page = answer.putArray("subjects");
            int start = stored.indexOf(request.path("after").asText()) + 1;
            for (int i = start; i < stored.size(); i++) {
                if (List.of(">", stored.get(i)).contains(request.path("filter").asText())) {
                    page.addObject().put("subject", stored.get(i)).put("messages", 2);
                    subjectsSent++;
                }
                if (page.size() == request.path("limit").asInt() || i + 1 - start == scannedPerPage) {
                    return answer.put("next", stored.get(i));
                }
            }
            return answer;
        }
    }
}

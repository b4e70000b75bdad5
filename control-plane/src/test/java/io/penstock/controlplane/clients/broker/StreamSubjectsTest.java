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
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StreamSubjectsTest {
    private static final Query ALL = new Query("a", "S", ">");

    private final List<String> requests = new ArrayList<>();
    private List<String> stored = List.of();
    private boolean previousRelease;
    private int scannedPerPage = Integer.MAX_VALUE;
    private int subjectsSent;
    private Instant now = Instant.EPOCH;
    private final StreamSubjects subjects = new StreamSubjects(
            new JetStream(new TestingPagingBroker()), ((InstantSource) () -> now).withZone(ZoneOffset.UTC));

    @Test
    void pageOfALargeStreamCostsOneSmallRequest() {
        store(200_000);

        Page<String> page = list(ALL, name(99), 10);

        assertThat(page.rows()).hasSize(10).startsWith(name(100));
        assertThat(page.next()).isEqualTo(name(109));
        assertThat(requests).containsExactly("SUBJECTS");
        assertThat(subjectsSent).isEqualTo(11);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pagesGiveEverySubjectOnceInByteOrder(boolean previous) {
        previousRelease = previous;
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
    void previousReleaseIsAskedForPagesOnceAMinuteForEachStream() {
        store(3);
        previousRelease = true;
        list(ALL, null, 1);
        list(ALL, null, 1);
        assertThat(requests).containsOnlyOnce("SUBJECTS");

        previousRelease = false;
        requests.clear();
        list(new Query("another", "S", ">"), null, 1);
        now = now.plus(StreamSubjects.ASK_AGAIN_AFTER);
        list(ALL, null, 1);
        assertThat(requests).containsExactly("SUBJECTS", "SUBJECTS");
    }

    @Test
    void previousReleaseIsNotAskedToListALargeStream() {
        store(StreamSubjects.MAX_LISTED_WHOLE + 1);
        previousRelease = true;

        assertThatThrownBy(() -> list(ALL, null, 1)).hasMessageContaining("not yet upgraded");
        assertThat(subjectsSent).isZero();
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
            if (request.equals("SUBJECTS") && previousRelease) {
                throw ProblemException.of(ErrorCode.BROKER_TIMEOUT, "no answer");
            }
            JsonNode answer = request.equals("INFO") ? info(parse(payload)) : page(parse(payload));
            return new Reply(Map.of(), answer.toString().getBytes(UTF_8));
        }

        private JsonNode info(JsonNode request) {
            ObjectNode answer = JsonNodeFactory.instance.objectNode();
            ObjectNode state = answer.putObject("state").put("num_subjects", stored.size());
            if (request.has("subjects_filter")) {
                stored.reversed()
                        .forEach(name -> state.withObjectProperty("subjects").put(name, 2));
                subjectsSent += stored.size();
            }
            return answer;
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

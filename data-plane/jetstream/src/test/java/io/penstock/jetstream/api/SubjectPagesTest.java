package io.penstock.jetstream.api;

import static io.penstock.jetstream.Answers.error;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingAccount;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SubjectPagesTest {

    private final TestingSimNode node = new TestingSimNode().start();

    private void fill(String... subjects) {
        node.createStream("S", "\"subjects\":[\"s.>\"]");
        for (String subject : subjects) {
            node.send(subject, null, "x");
        }
        node.loop.runAll();
    }

    private JsonNode page(String body) {
        return node.api("STREAM.SUBJECTS.S", body);
    }

    private static List<String> names(JsonNode page) {
        return page.get("subjects").findValuesAsText("subject");
    }

    @Test
    void listsSubjectsInByteOrderWithTheirCounts() {
        fill("s.b", "s.a", "s.B", "s.a");
        assertThat(page("").toString())
                .isEqualTo("{\"type\":\"io.penstock.jetstream.api.v1.stream_subjects_response\",\"subjects\":["
                        + "{\"subject\":\"s.B\",\"messages\":1,\"last_seq\":3},"
                        + "{\"subject\":\"s.a\",\"messages\":2,\"last_seq\":4},"
                        + "{\"subject\":\"s.b\",\"messages\":1,\"last_seq\":1}]}");
    }

    @Test
    void prefixIsTextAndFilterIsAPattern() {
        fill("s.user.1", "s.users", "s.user.1.x", "s.other.1");
        assertThat(names(page("{\"prefix\":\"s.user\"}"))).containsExactly("s.user.1", "s.user.1.x", "s.users");
        assertThat(names(page("{\"prefix\":\"s.*\"}"))).isEmpty();
        assertThat(names(page("{\"filter\":\"s.*.1\"}"))).containsExactly("s.other.1", "s.user.1");
        assertThat(names(page("{\"filter\":\"s.*.1\",\"prefix\":\"s.u\"}"))).containsExactly("s.user.1");
    }

    @Test
    void containsLooksBehindThePrefixInAnyCase() {
        fill("s.user.Anna", "s.hanna", "s.ben");
        assertThat(names(page("{\"contains\":\"ANNA\"}"))).containsExactly("s.hanna", "s.user.Anna");
        assertThat(names(page("{\"prefix\":\"s.\",\"contains\":\"s\"}"))).containsExactly("s.user.Anna");
        assertThat(error(page("{\"contains\":\"" + "x".repeat(65) + "\"}"))).isEqualTo(10003);
    }

    @Test
    void theCursorVisitsEverySubjectOnceEvenThoseThatAreNotUtf8() {
        fill("s.a", "s.\u00c3\u00a4", "s.\u00fe", "s.\u00ff");
        List<Integer> sequences = new ArrayList<>();
        String after = "";
        for (int i = 0; i < 4; i++) {
            JsonNode page = page("{\"limit\":1,\"after\":\"" + after + "\"}");
            sequences.add(page.at("/subjects/0/last_seq").asInt());
            after = page.path("next").asText();
        }
        assertThat(sequences).containsExactly(1, 2, 3, 4);
        assertThat(after).isEmpty();
    }

    @Test
    void aPageMayTakeSeveralSlices() {
        fill(IntStream.range(10_000, 15_000).mapToObj(i -> "s." + i).toArray(String[]::new));
        assertThat(names(page(""))).hasSize(1_000);
        JsonNode page = page("{\"limit\":4500}");
        assertThat(names(page)).hasSize(4_500).isSorted().doesNotHaveDuplicates();
        assertThat(page.get("next").asText()).isEqualTo("s.14499");
    }

    @Test
    void namesWhatIsWrongWithARequest() {
        assertThat(error(page(""))).isEqualTo(10059);
        fill("s.a");
        assertThat(page("{\"limit\":0}").at("/error/description").asText()).contains("from 1 to 10000");
        assertThat(error(page("{\"limit\":10001}"))).isEqualTo(10003);
        assertThat(page("{\"filter\":\"s..a\"}").at("/error/description").asText())
                .contains("filter");
        assertThat(page("{\"after\":\"hex z\"}").at("/error/description").asText())
                .contains("after");
        assertThat(error(page("s.a"))).isEqualTo(10025);
    }

    @Test
    void anotherAccountSeesOnlyItsOwnStreamOfThatName() {
        fill("s.secret");
        TestingAccount other = new TestingAccount(node, "B");
        assertThat(error(other.api("STREAM.SUBJECTS.S", ""))).isEqualTo(10059);
        other.api("STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s.>\"]}");
        other.request("s.own", "x");
        assertThat(names(other.api("STREAM.SUBJECTS.S", ""))).containsExactly("s.own");
        assertThat(names(page(""))).containsExactly("s.secret");
    }

    @Test
    void aClusterAnswersFromTheLeader() {
        TestingMembers cluster = new TestingMembers(1, 3, 3, "");
        cluster.awaitGroups(1);
        JsonNode missing = cluster.api("STREAM.SUBJECTS.S", "");
        assertThat(error(missing)).isEqualTo(10059);
        assertThat(missing.get("type").asText()).startsWith("io.penstock.");
        cluster.create("S", 3, "");
        cluster.publish("S.b", "x", "1");
        cluster.publish("S.a", "x", "2");
        assertThat(names(cluster.api("STREAM.SUBJECTS.S", ""))).containsExactly("S.a", "S.b");
    }
}

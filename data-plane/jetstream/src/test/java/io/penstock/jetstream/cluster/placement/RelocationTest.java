package io.penstock.jetstream.cluster.placement;

import static io.penstock.jetstream.Answers.replicas;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingMembers;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A stream that no other node will do for holds up no others when its node leaves. */
class RelocationTest {
    private static final String NOT_ON_N4 = "\"placement\":{\"tags\":[\"!node:n4\"]}";

    private final TestingMembers cluster = new TestingMembers(44, 3, 5, "").withSoloStreams();

    @BeforeEach
    void form() {
        cluster.awaitGroups(3);
        cluster.nodes.run(2 * SECOND);
    }

    private void awaitOn(String stream, String... nodes) {
        for (int i = 0; i < 60 && !replicas(cluster.info(stream)).equals(Set.of(nodes)); i++) {
            cluster.nodes.run(SECOND);
        }
        JsonNode info = cluster.info(stream);
        assertThat(replicas(info)).as(stream).containsExactlyInAnyOrder(nodes);
        assertThat(info.at("/state/messages").asInt()).isOne();
    }

    private String create(String name, int replicas, String more) {
        JsonNode made = cluster.create(name, replicas, more);
        assertThat(cluster.store(name + ".a")).isZero();
        return made.at("/cluster/raft_group").asText();
    }

    /** Streams without tags, until one shares the group of a stream that must not be on n4. */
    private String neighbourOfTagged() {
        String group = create("Tagged", 3, NOT_ON_N4);
        int i = 0;
        while (!create("S" + i, 3, "").equals(group)) {
            i++;
        }
        return "S" + i;
    }

    private List<String> waiting() {
        // The report follows with the balancer's next round.
        cluster.nodes.run(3 * SECOND);
        return cluster.metaLeader().cluster.waiting();
    }

    @Test
    void evacuationGoesOnPastAStreamThatMustStay() {
        create("Bound", 1, "\"placement\":{\"tags\":[\"node:n1\"]}");
        create("Free", 1, "\"placement\":{\"tags\":[\"az:a\"]}");
        cluster.restart("n4");
        cluster.nodes.run(10 * SECOND);
        cluster.system("SERVER.EVACUATE", "{\"peer\":\"n1\"}");
        awaitOn("Free", "n4");
        awaitOn("Bound", "n1");
        assertThat(waiting()).singleElement().asString().contains("n1", "A > Bound", "tags not matched ['node:n1']");
    }

    @Test
    void aTagOfOneStreamKeepsNoOtherShortOfAReplica() {
        String neighbour = neighbourOfTagged();
        cluster.crash("n3", false);
        cluster.nodes.run(5 * SECOND);
        cluster.system("SERVER.REMOVE", "{\"peer\":\"n3\"}");
        cluster.restart("n4");
        awaitOn(neighbour, "n1", "n2", "n4");
        awaitOn("Tagged", "n1", "n2");
        assertThat(waiting()).singleElement().asString().contains("2 of 3", "A > Tagged", "tags excluded ['node:n4']");

        cluster.restart("n5");
        awaitOn("Tagged", "n1", "n2", "n5");
        assertThat(waiting()).isEmpty();
    }

    @Test
    void aTagOfOneStreamKeepsNoOtherOnANodeThatIsEvacuated() {
        String neighbour = neighbourOfTagged();
        cluster.restart("n4");
        cluster.nodes.run(10 * SECOND);
        cluster.system("SERVER.EVACUATE", "{\"peer\":\"n3\"}");
        awaitOn(neighbour, "n1", "n2", "n4");
        awaitOn("Tagged", "n1", "n2", "n3");
    }
}

package io.penstock.jetstream.sourcing;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.account.Messages;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Circles through external origins, which no check of a configuration sees. The prefix stands in for an import. */
class SourceCirclesTest {
    private static final String FAR = "far.API.";

    private final TestingSimNode node = new TestingSimNode().start();

    @BeforeEach
    void importTheApi() {
        var _ = node.client.subscribe(
                FAR + ">",
                request -> node.client.publish(
                        "$JS.API." + request.subject().substring(FAR.length()),
                        request.reply(),
                        Messages.headers(request),
                        Messages.payload(request)));
    }

    private static String far(String origin, String more) {
        return "{'name':'" + origin + "','external':{'api':'far.API'}" + more + "}";
    }

    private void stream(String name, String source) {
        assertThat(node.create(
                                name,
                                "'subjects':['" + name + ".in'],'max_msgs':20,'discard':'new','sources':[" + source
                                        + "]")
                        .get("error"))
                .isNull();
    }

    /** A limit ends the test if the circle does not end. */
    private void circle(String... sources) {
        for (int i = 0; i < sources.length; i++) {
            stream("S" + i, sources[i]);
        }
        node.loop.advance(10 * SECOND);
        for (int i = 0; i < sources.length; i++) {
            node.publish("S" + i + ".in", "m" + i);
        }
        node.loop.advance(3 * SECOND);
    }

    @Test
    void twoStreamsThatCopyEachOtherHaveEachMessageOnce() {
        circle(far("S1", ""), far("S0", ""));
        assertThat(List.of("S0", "S1"))
                .allSatisfy(name -> assertThat(node.payloads(name)).containsExactlyInAnyOrder("m0", "m1"));
    }

    @Test
    void soHaveThreeOfWhichTwoShareAnAccount() {
        circle(far("S2", ""), "{'name':'S0'}", far("S1", ""));
        assertThat(List.of("S0", "S1", "S2"))
                .allSatisfy(name -> assertThat(node.payloads(name)).containsExactlyInAnyOrder("m0", "m1", "m2"));
    }

    @Test
    void aMessageThatEachLapRenamesComesBackOnce() {
        circle(far("S1", ",'subject_transforms':[{'src':'>','dest':'lap.>'}]"), far("S0", ""));
        assertThat(node.payloads("S0")).containsExactlyInAnyOrder("m0", "m0", "m1", "m1");
    }

    @Test
    void aStreamGetsBackFromItsArchiveWhatItHasPurged() {
        node.create("O", "'subjects':['o']");
        stream("ARCHIVE", far("O", ""));
        node.publish("o", "purged");
        node.loop.advance(3 * SECOND);
        node.api("STREAM.PURGE.O", "");
        node.publish("o", "held");
        node.update("O", "'subjects':['o'],'sources':[" + far("ARCHIVE", "") + "]");
        node.loop.advance(3 * SECOND);
        assertThat(node.payloads("O")).containsExactly("held", "purged");
    }
}

package io.penstock.jetstream.sourcing;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingSimNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A source whose filter or transform changes stores no message twice. */
class ChangedSourceTest {
    private static final String ONLY_A = "'sources':[{'name':'O','filter_subject':'o.a'}]";
    private static final String ALL = "'sources':[{'name':'O'}]";

    private final TestingSimNode node = new TestingSimNode().start();

    @BeforeEach
    void fill() {
        node.create("O", "'subjects':['o.*']");
        publish("a1", "b1", "a2", "c1");
    }

    private void publish(String... payloads) {
        List.of(payloads).forEach(payload -> node.publish("o." + payload.charAt(0), payload));
        node.loop.advance(3 * SECOND);
    }

    private void update(String config) {
        assertThat(node.update("T", config).get("error")).isNull();
        node.loop.advance(3 * SECOND);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'name':'O','filter_subject':'o.a'} | {'name':'O'}                                                | a1 a2 b1 c1 a3 b2
            {'name':'O'}                        | {'name':'O','filter_subject':'o.a'}                         | a1 b1 a2 c1 a3
            {'name':'O','filter_subject':'o.a'} | {'name':'O','filter_subject':'o.b'}                         | a1 a2 b1 b2
            {'name':'O'}                        | {'name':'O','subject_transforms':[{'src':'o.*','dest':'x'}]} | a1 b1 a2 c1 a3 b2
            {'name':'O','subject_transforms':[{'src':'o.a'},{'src':'o.c'}]} | {'name':'O'}                    | a1 a2 c1 b1 a3 b2
            {'name':'O','filter_subject':'o.a'},{'name':'O','filter_subject':'o.c'} | {'name':'O'}            | a1 a2 c1 b1 a3 b2
            """)
    void copiesOnlyWhatItLacks(String before, String after, String expected) {
        node.create("T", "'sources':[" + before + "]");
        update("'sources':[" + after + "]");
        node.crash();
        publish("a3", "b2");
        assertThat(node.payloads("T")).containsExactlyInAnyOrder(expected.split(" ", -1));
    }

    @Test
    void repeatsNothingThatTheStreamHasGivenUp() {
        node.create("T", ONLY_A);
        node.api("STREAM.PURGE.T", "");
        update(ALL);
        assertThat(node.payloads("T")).containsExactly("b1", "c1");
        publish("a3");
        node.api("STREAM.PURGE.T", "");
        update(ONLY_A);
        update(ONLY_A + ",'description':'again'");
        node.crash();
        publish("a4", "b2");
        assertThat(node.payloads("T")).containsExactly("a4");
    }

    @Test
    void beginsAnewAfterTheSourceWasRemovedAndTheStreamPurged() {
        node.create("T", ONLY_A);
        update("'subjects':['t']");
        node.api("STREAM.PURGE.T", "");
        update(ALL);
        assertThat(node.payloads("T")).containsExactly("a1", "b1", "a2", "c1");
    }
}

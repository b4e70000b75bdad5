package io.penstock.jetstream.stream.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.StreamTrace;
import io.penstock.jetstream.TestingSimNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a stream reports to the trace of a message. A message that is only traced gets the same report, and changes nothing. */
class TracedPublishTest {
    private final TestingSimNode node = new TestingSimNode().start();
    private final List<String> reports = new ArrayList<>();

    /** As in the broker, the first report counts. */
    private final class TestingTrace implements StreamTrace {
        private final boolean only;
        private boolean reported;

        TestingTrace(boolean only) {
            this.only = only;
        }

        @Override
        public boolean isOnly() {
            return only;
        }

        @Override
        public void taken(String subject, boolean noInterest) {
            report((noInterest ? "dropped " : "taken ") + subject);
        }

        @Override
        public void refused(String error) {
            report(error);
        }

        private void report(String text) {
            if (!reported) {
                reported = true;
                reports.add(text);
            }
        }
    }

    private long lastSequence() {
        return node.stream("S").machine().store().state().lastSequence();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'max_msgs':9                               | Nats-Msg-Id                 | new   | 2 | taken S
        'subject_transform':{'src':'S','dest':'T'} | Nats-Msg-Id                 | new   | 2 | taken T
        'retention':'interest'                     | Nats-Msg-Id                 | new   | 2 | dropped S
        'max_msgs':9                               | Nats-Msg-Id                 | first | 1 | msgid is duplicate
        'max_msgs':1,'discard':'new'               | Nats-Msg-Id                 | first | 1 | msgid is duplicate
        'max_msgs':1,'discard':'new'               | Nats-Msg-Id                 | new   | 1 | maximum messages exceeded
        'max_msgs':9                               | Nats-Expected-Stream        | T     | 1 | expected stream does not match
        'max_msgs':9                               | Nats-Expected-Last-Sequence | 7     | 1 | wrong last sequence: 1
        'max_msgs':9                               | Nats-Expected-Last-Msg-Id   | other | 1 | wrong last msg ID: first
        'sealed':true                              | Nats-Msg-Id                 | new   | 1 | invalid operation on sealed stream
        """)
    void reportsTheOutcome(String settings, String header, String value, long last, String report) {
        node.create("S", "");
        node.publish("S", "one", "Nats-Msg-Id", "first");
        node.update("S", settings);

        node.client.trace = new TestingTrace(true);
        assertThat(node.request("S", "two", header, value)).isNull();
        assertThat(lastSequence()).isOne();
        node.client.trace = new TestingTrace(false);
        node.request("S", "two", header, value);

        assertThat(reports).containsExactly(report, report);
        assertThat(lastSequence()).isEqualTo(last);
        assertThat(node.stream("S").waiting()).isZero();
    }

    @Test
    void aPartOfABatchIsReportedWhenItArrives() {
        node.create("S", "'allow_atomic':true");
        node.client.trace = new TestingTrace(false);
        node.request("S", "one", "Nats-Batch-Id", "b", "Nats-Batch-Sequence", "1");
        assertThat(reports).containsExactly("taken S");
        assertThat(lastSequence()).isZero();
    }
}

package io.penstock.support.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.support.snapshot.CopyOrder.Held;
import io.penstock.support.snapshot.CopyOrder.Link;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The stream JOBS sends its dead letters to DEAD. OTHER has no links. */
class CopyCheckTest {
    private static final List<String> ACCOUNTS = List.of(CopyOrder.ONE_ACCOUNT);

    private final CopyCheck check = new CopyCheck();

    private static JsonNode stream(String name, long last, long messages) {
        ObjectNode info = JsonNodeFactory.instance.objectNode();
        info.putObject("config").put("name", name).putArray("subjects").add(name);
        info.putObject("state").put("last_seq", last).put("messages", messages).put("consumer_count", 1);
        return info;
    }

    private void list(boolean deadLetters, JsonNode jobs, JsonNode dead) {
        ObjectNode consumer = JsonNodeFactory.instance.objectNode();
        consumer.putObject("config").putObject("metadata").put("penstock.dead_letter_subject", "DEAD");
        check.listed(
                ACCOUNTS,
                new CopyOrder(
                        List.of(jobs, dead, stream("OTHER", 0, 0)),
                        info -> deadLetters && info.equals(jobs) ? List.of(consumer) : List.of()));
    }

    private void copy(JsonNode info, boolean held) {
        check.copied(
                CopyOrder.StreamId.of(CopyOrder.ONE_ACCOUNT, info),
                info.path("state"),
                held ? Optional.of(new Held(info)) : Optional.empty());
    }

    private List<String> risks() {
        return check.risks(ACCOUNTS).stream().map(Link::risk).toList();
    }

    @ParameterizedTest
    @CsvSource({"false, 0, 2, 1", "true, 0, 2, 0", "false, 1, 2, 0", "false, 0, 1, 0"})
    void aRedriveIsARiskOnlyIfItsHoldLapsedALetterLeftAndTheQueueGrew(
            boolean held, int lettersLeft, int lastJob, int risks) {
        list(true, stream("JOBS", 1, 0), stream("DEAD", 1, 1));
        copy(stream("JOBS", 1, 0), false);
        copy(stream("DEAD", 1, lettersLeft), held);
        list(true, stream("JOBS", lastJob, 0), stream("DEAD", 1, 0));

        assertThat(risks()).hasSize(risks);
    }

    @ParameterizedTest
    @CsvSource({"true, true, 0", "false, true, 1", "true, false, 1"})
    void aQueueThatIsCopiedAfterItsSourceIsARiskUnlessItWasHeldAndTheSourceStayed(
            boolean sourced, boolean stays, int risks) {
        JsonNode jobs = stream("JOBS", 2, 1);
        listSource(true, stream("JOBS", 0, 0), stream("TAKER", 0, 0));
        copy(stream("TAKER", 0, 0), false);
        check.copied(
                CopyOrder.StreamId.of(CopyOrder.ONE_ACCOUNT, jobs),
                jobs.path("state"),
                Optional.of(sourced ? new Held(jobs, CopyOrder.Keep.SOURCED) : new Held(jobs)));
        listSource(stays, jobs, stream("TAKER", 1, 1));

        assertThat(risks()).hasSize(risks);
    }

    @ParameterizedTest
    @CsvSource({"true, true, 0", "false, true, 1", "true, false, 1"})
    void aHoldCoversRepublishingOnlyIfTheLinkLastedFromBeforeItToTheEnd(boolean atFirst, boolean atLast, int risks) {
        JsonNode sender = stream("SENDER", 1, 1);
        listRepublishing(atFirst, stream("SENDER", 0, 0), stream("TAKER", 0, 0));
        copy(stream("TAKER", 0, 0), false);
        check.copied(
                CopyOrder.StreamId.of(CopyOrder.ONE_ACCOUNT, sender),
                sender.path("state"),
                Optional.of(new Held(sender, CopyOrder.Keep.REPUBLISHED)));
        listRepublishing(atLast, sender, stream("TAKER", 1, 1));

        assertThat(risks()).hasSize(risks);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void aHoldThatReliesOnItsFeedersDoesNotCoverANewOne(boolean knownAtFirst, int risks) {
        JsonNode feeder = stream("FEEDER", 1, 0);
        JsonNode sender = stream("SENDER", 1, 0);
        JsonNode taker = stream("TAKER", 1, 1);
        sender.withObject("/config/republish").put("dest", "TAKER");
        feeder.withObject("/config/republish").put("dest", knownAtFirst ? "SENDER" : "other");
        check.listed(ACCOUNTS, new CopyOrder(List.of(feeder, sender, taker), _ -> List.of()));
        copy(stream("TAKER", 0, 0), false);
        copy(feeder, false);
        check.copied(
                CopyOrder.StreamId.of(CopyOrder.ONE_ACCOUNT, sender),
                sender.path("state"),
                Optional.of(new Held(sender, CopyOrder.Keep.REPUBLISHED, CopyOrder.Keep.FEEDERS_COPIED)));
        feeder.withObject("/config/republish").put("dest", "SENDER");
        check.listed(ACCOUNTS, new CopyOrder(List.of(feeder, sender, taker), _ -> List.of()));

        assertThat(risks()).hasSize(risks);
    }

    private void listRepublishing(boolean linked, JsonNode sender, JsonNode taker) {
        sender.withObject("/config/republish").put("dest", linked ? "taken" : "other");
        taker.withObject("/config").putArray("subjects").add("taken");
        check.listed(ACCOUNTS, new CopyOrder(List.of(sender, taker), _ -> List.of()));
    }

    private void listSource(boolean linked, JsonNode jobs, JsonNode taker) {
        jobs.withObject("/config").put("retention", "workqueue");
        if (linked) {
            taker.withObject("/config").putArray("sources").addObject().put("name", "JOBS");
        }
        check.listed(ACCOUNTS, new CopyOrder(List.of(jobs, taker), _ -> List.of()));
    }

    @Test
    void deadLettersThatBeginDuringTheCopyAreARiskUntilBothStreamsAreCopiedAgain() {
        list(false, stream("JOBS", 1, 1), stream("DEAD", 0, 0));
        copy(stream("DEAD", 0, 0), false);
        copy(stream("JOBS", 1, 0), true);
        list(true, stream("JOBS", 1, 0), stream("DEAD", 1, 1));

        assertThat(risks()).containsExactly("a job that JOBS passed to DEAD meanwhile may be in neither copy");
        assertThat(check.joined(check.risks(ACCOUNTS)))
                .extracting(CopyOrder.StreamId::name)
                .containsExactlyInAnyOrder("JOBS", "DEAD");

        copy(stream("JOBS", 1, 0), false);
        copy(stream("DEAD", 1, 1), true);
        list(true, stream("JOBS", 9, 0), stream("DEAD", 5, 0));
        assertThat(risks()).isEmpty();
    }
}

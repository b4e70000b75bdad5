package io.penstock.jetstream.failover;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingRegions.Client;
import io.penstock.jetstream.state.feature.Resends;
import io.penstock.protocol.text.FirstStored;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A publisher sends a job again with its id, because a switch has cost it the answer. */
class SentAgainTest extends TestingFailover {
    private static final String ID = "Nats-Msg-Id";

    private void queue() {
        mirrored("S", ",'retention':'workqueue'");
        west.consumer("S", "c", "");
        settle();
    }

    /** Publishes a message of a side stream as the control plane does, and tells whether it was a duplicate. */
    private static boolean isKnown(Client client, String subject, String payload, String id) {
        return client.json(subject, payload, ID, id, FirstStored.HEADER, "origin 1 1")
                .path("duplicate")
                .asBoolean();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theStandbyKnowsTheIdOfAJobThatWasFinishedBeforeItCouldBeCopied(boolean planned) {
        queue();
        deafen("S");
        west.json("s.a", "job", ID, "1");
        assertThat(work(west, "S.c", 9)).containsExactly("job");
        regions.gateways.deaf.clear();
        if (planned) {
            east.ok("STREAM.PROMOTE.M", "{'planned':true}");
        } else {
            regions.run(30 * SECOND);
            failOver();
        }

        assertThat(east.json("s.a", "job", ID, "1").path("duplicate").asBoolean())
                .isTrue();
        assertThat(work(east, "S.c", 9)).isEmpty();
    }

    @Test
    void aJobThatWasSentAgainAndFinishedDoesNotRunWhenItsSideStreamIsPublishedAfterTheReturn() {
        queue();
        failOver();
        west.json("s.a", "job", ID, "1");
        east.json("s.a", "job", ID, "1");
        assertThat(work(east, "S.c", 9)).containsExactly("job");
        regions.run(130 * SECOND);
        regions.heal();
        settle();
        west.ok("STREAM.DELETE.S", "");
        west.stream("HOME", mirrorOf("M"));
        settle();
        west.ok("STREAM.PROMOTE.HOME", "{'planned':true}");

        assertThat(isKnown(west, "s.a", "job", "1")).isTrue();
        assertThat(work(west, "S.c", 9)).isEmpty();
    }

    @Test
    void theFingerprintsHaveABound() {
        Resends resends = new Resends();
        LongStream.rangeClosed(1, Resends.MAX_MESSAGES / 2).forEach(resends::add);
        resends.makeRoom();
        assertThat(resends.contains(1)).as("of the promotion before").isTrue();

        LongStream.range(1, Resends.MAX_MESSAGES / 2).forEach(i -> resends.add(-i));
        assertThat(resends.isFull()).isFalse();
        resends.add(0);
        assertThat(resends.isFull()).isTrue();
        resends.makeRoom();
        assertThat(resends.exists()).isFalse();
    }

    @Test
    void onlyTheSameMessageFromASideStreamCountsAsSentAgain() {
        queue();
        failOver();
        for (String id : new String[] {"1", "2", "3"}) {
            east.json("s.a", "job", ID, id);
        }
        regions.run(130 * SECOND);

        assertThat(isKnown(east, "s.a", "other", "1")).isFalse();
        assertThat(isKnown(east, "s.b", "job", "2")).isFalse();
        assertThat(isKnown(east, "s.a", "job", "4")).isFalse();
        assertThat(east.json("s.a", "job", ID, "3").has("duplicate"))
                .as("a client's publish after the duplicate window")
                .isFalse();
    }
}

package io.penstock.jetstream.failover;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingRegions.Disks;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An origin starts from an earlier copy of its disks that has all its messages. */
class StandbyRollbackTest extends TestingFailover {
    private void threeJobs(String retention, String consumer) {
        mirrored("S", ",'retention':'" + retention + "'");
        west.consumer("S", "c", consumer);
        publish(west, 1, 3);
    }

    /** The standby has the origin's last state, and does not hear of the rollback yet. */
    private void rollBack(Disks copy) {
        settle();
        regions.cut(westRegion);
        westRegion.stop();
        westRegion.replaceDisks(copy);
        westRegion.start();
        regions.run(6 * SECOND);
    }

    private String errorOnceJoined() {
        regions.heal();
        regions.run(6 * SECOND);
        return east.info("M").at("/failover/error").asText();
    }

    private void assertStopped() {
        assertThat(errorOnceJoined()).contains("gone back to an earlier state");
        assertThat(east.info("M").at("/failover/stopped").asBoolean()).isTrue();
    }

    private List<String> jobsAfterPromotion() {
        failOver();
        regions.run(40 * SECOND);
        return work(east, "S.c", 9);
    }

    @ParameterizedTest
    @ValueSource(strings = {"workqueue", "interest", "limits"})
    void finishedJobsDoNotComeBack(String retention) {
        threeJobs(retention, "");
        Disks copy = westRegion.copyDisks();
        work(west, "S.c", 2);
        rollBack(copy);
        assertStopped();
        assertThat(jobsAfterPromotion()).containsExactly("3");
    }

    @Test
    void aRollbackOfAcksAloneStopsTheStandby() {
        threeJobs("limits", "");
        List<Message> jobs = pull(west, "S.c", 3);
        settle();
        Disks copy = westRegion.copyDisks();
        ack(west, jobs.get(1));
        rollBack(copy);
        assertStopped();
        assertThat(jobsAfterPromotion()).containsExactly("1", "3");
    }

    @Test
    void laterRedeliveriesDoNotHideARollback() {
        threeJobs("limits", "");
        Disks copy = westRegion.copyDisks();
        work(west, "S.c", 3);
        rollBack(copy);
        for (int i = 0; i < 3; i++) {
            west.request(pull(west, "S.c", 1).getFirst().reply(), "-NAK");
        }
        assertThat(work(west, "S.c", 1)).containsExactly("1");
        assertStopped();
    }

    @Test
    void aDeletedMessageDoesNotComeBack() {
        threeJobs("limits", "");
        Disks copy = westRegion.copyDisks();
        west.ok("STREAM.MSG.DELETE.S", "{'seq':2}");
        rollBack(copy);
        assertStopped();
    }

    @Test
    void aConsumerThatTheOriginHasLostStays() {
        mirrored("S", "");
        publish(west, 1, 3);
        Disks copy = westRegion.copyDisks();
        west.consumer("S", "c", "");
        work(west, "S.c", 2);
        rollBack(copy);
        assertStopped();
        assertThat(jobsAfterPromotion()).containsExactly("3");
    }

    @Test
    void redrivenJobsThatTheOriginHasLostStay() {
        north.stream("DEAD", "'subjects':['dead']");
        threeJobs("workqueue", "'metadata':{'penstock.dead_letter_subject':'dead'}");
        pull(west, "S.c", 3).forEach(job -> west.request(job.reply(), "+TERM"));
        settle();
        Disks copy = westRegion.copyDisks();
        west.ok("CONSUMER.REDRIVE.S.c", "{'all':true}");
        settle();
        rollBack(copy);
        assertStopped();
        assertThat(jobsAfterPromotion()).containsExactly("1", "2", "3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "'mem_storage':true"})
    void aRestartIsNoRollback(String consumer) {
        threeJobs("limits", consumer);
        work(west, "S.c", 2);
        rollBack(westRegion.copyDisks());
        assertThat(errorOnceJoined()).isEmpty();
    }

    @Test
    void aConsumerThatIsResetOrCreatedAgainIsNoRollback() {
        threeJobs("limits", "");
        west.consumer("S", "again", "");
        List.of("S.c", "S.again").forEach(names -> work(west, names, 3));
        settle();
        regions.cut(westRegion);
        west.ok("CONSUMER.RESET.S.c", "{'seq':1}");
        west.ok("CONSUMER.DELETE.S.again", "");
        west.consumer("S", "again", "");
        westRegion.restart();
        assertThat(errorOnceJoined()).isEmpty();
        assertThat(jobsAfterPromotion()).containsExactly("1", "2", "3");
    }
}

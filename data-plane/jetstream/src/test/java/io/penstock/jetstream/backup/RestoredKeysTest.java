package io.penstock.jetstream.backup;

import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static io.penstock.jetstream.TestingMessage.MANAGEMENT_INBOX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.consensus.link.VersionRange;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.OptionalStateTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job queue with keys comes into a cluster from a backup, as in a move to another cluster or a rollback to a snapshot. */
class RestoredKeysTest {
    private static final String QUEUE = "'retention':'workqueue','subjects':['s.*']";

    private final TestingSimNode original = new TestingSimNode();
    private final TestingWorker worker = new TestingWorker(original, "S", "c");
    private final TestingMembers cluster = new TestingMembers(1, 3, 3, "");
    private final BlockingQueue<Message> answers = new LinkedBlockingQueue<>();
    private final BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();

    @TempDir
    private Path staging;

    private void start(String settings, boolean rolling) {
        cluster.staging = staging;
        if (rolling) {
            cluster.nodes.version("n3", VersionRange.LAST_RELEASE);
        }
        for (String node : List.of("n1", "n2", "n3")) {
            cluster.crash(node, false);
            cluster.restart(node);
            cluster.members.get(node).loops.fromOtherThreads = steps::add;
        }
        cluster.withSoloStreams().awaitGroups(3);
        cluster.nodes.run(6 * SECOND);
        cluster.router.client("outside").subscribe(MANAGEMENT_INBOX, m -> answers.add(Message.of(m)));

        original.loop.setWallClockWrong(cluster.nodes.loop("n1").now() - original.loop.now());
        original.start().createStream("S", json(QUEUE));
        worker.put(json("'ack_wait':" + 600 * SECOND + ",'metadata':{'penstock.key_token':'2'," + settings + "}"));
    }

    private void send(String subject, byte[] body) {
        cluster.router.client("outside").publish(subject, MANAGEMENT_INBOX, Headers.NONE, body);
    }

    /** Runs the cluster, and the steps of the restore's thread, until an answer comes. */
    private JsonNode answer() throws InterruptedException {
        for (int i = 0; i < 60_000 && answers.isEmpty(); i++) {
            Runnable step = steps.poll(1, TimeUnit.MILLISECONDS);
            if (step != null) {
                step.run();
            }
            cluster.nodes.run(SECOND / 1000);
        }
        return TestingSimNode.json(answers.remove());
    }

    private JsonNode restore() throws InterruptedException {
        byte[] backup = OptionalStateTest.backUp(original, "S");
        send(
                "$JS.API.STREAM.RESTORE.S",
                json("{'config':{'name':'S','num_replicas':3," + QUEUE
                                + ",'metadata':{'penstock.restored_from':'snap'}},'state':{}}")
                        .getBytes(UTF_8));
        String chunks = answer().path("deliver_subject").asText();
        send(chunks, backup);
        // The restore's thread confirms through the router, so the cluster must rest.
        assertThat(answers.poll(1, TimeUnit.MINUTES)).isNotNull();
        send(chunks, new byte[0]);
        return answer();
    }

    @Test
    void keepsTheSettingsTheRetriesAndTheWaitingJobs() throws InterruptedException {
        start("'penstock.key_limit':'2','penstock.rate':'1/s'", false);
        List.of("a1", "a2", "a3", "a4", "a5", "a6", "b1").forEach(job -> original.publish("s." + job.charAt(0), job));
        for (String answer : List.of("-NAK 1h", "+WPI", "+ACK")) {
            List<Message> jobs = List.of();
            while (jobs.isEmpty()) {
                jobs = worker.fetch(1);
            }
            worker.answer(answer, jobs.getFirst());
        }
        JsonNode keys = worker.status().get("keys");
        assertThat(keys.toString()).isEqualTo(json("[{'key':'a','waiting':4,'running':1,'retrying':1}]"));

        assertThat(restore().get("error")).isNull();
        cluster.nodes.run(10 * SECOND);

        assertThat(cluster.api("CONSUMER.STATUS.S.c", "").get("keys")).isEqualTo(keys);
        List<Message> jobs = new ArrayList<>();
        List<Long> arrivals = new ArrayList<>();
        cluster.client.subscribe("in", job -> {
            jobs.add(Message.of(job));
            arrivals.add(cluster.nodes.now());
        });
        cluster.client.publish("$JS.API.CONSUMER.MSG.NEXT.S.c", "in", Headers.NONE, "9".getBytes(UTF_8));
        cluster.nodes.run(5 * SECOND);
        assertThat(TestingWorker.payloads(jobs)).as("within the limit").containsExactly("a3");

        for (int answered = 0; answered < 2; answered++) {
            cluster.client.publish(jobs.getLast().reply(), null, Headers.NONE, "+ACK".getBytes(UTF_8));
            // The balancer may have given the stream a new leader, which first waits for one interval.
            for (int turns = 0; turns < 300 && jobs.size() < answered + 2; turns++) {
                cluster.nodes.run(SECOND / 100);
            }
        }
        assertThat(TestingWorker.payloads(jobs)).containsExactly("a3", "a4", "a5");
        assertThat(arrivals.get(2) - arrivals.get(1)).as("within the rate").isGreaterThan(SECOND * 9 / 10);
    }

    @ParameterizedTest
    @CsvSource({"penstock.key_limit,2", "penstock.rate,5/s"})
    void refusesASettingThatAnOlderNodeWouldIgnore(String key, String value) throws InterruptedException {
        start("'" + key + "':'" + value + "'", true);
        assertThat(restore().at("/error/description").asText()).contains("consumer c", key + " needs release 0.7.0");
    }
}

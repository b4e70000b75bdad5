package io.penstock.jetstream.failover;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingRegions.Client;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

/** Publishes jobs to stream S, works on them through consumer c, and changes both. It knows nothing of failovers. */
final class TestingApplication {
    private static final long ACK_WAIT = 4 * SECOND;

    private final TestingRegions regions;
    private final TestingJobs jobs;
    private final Random random;
    private final String retention;

    /** By the time of each change, the stream's {@code max_msgs} and the consumer's {@code max_ack_pending}. */
    private final NavigableMap<Long, Integer> limits = new TreeMap<>();

    private int changes;

    TestingApplication(TestingRegions regions, TestingJobs jobs, Random random, String retention) {
        this.regions = regions;
        this.jobs = jobs;
        this.random = random;
        this.retention = retention;
    }

    /** Creates the stream and its consumer, or gives both other settings. */
    void declare(Client client, String verb) {
        int limit = 1_000 + ++changes;
        client.ok(
                "STREAM." + verb + ".S",
                config(
                        "S",
                        "'subjects':['job','spare.%d'],'retention':'%s','max_msgs':%d"
                                .formatted(random.nextInt(3), retention, limit)));
        client.consumer(
                "S",
                "c",
                "'ack_wait':%d,'max_ack_pending':%d,'metadata':{'penstock.dead_letter_subject':'dead'}"
                        .formatted(ACK_WAIT, limit));
        limits.put(regions.loop.now(), limit);
    }

    /** Checks that no change from before this time is undone, and goes on from the present settings. */
    void assertSettingsOf(Client client, long time) {
        Long last = limits.lowerKey(time);
        int ofStream = client.info("S").at("/config/max_msgs").asInt();
        int ofConsumer =
                client.ok("CONSUMER.INFO.S.c", "").at("/config/max_ack_pending").asInt();
        assertThat(List.of(ofStream, ofConsumer))
                .as("the settings of the stream and its consumer")
                .allMatch(limit -> limit >= (last == null ? 0 : limits.get(last)));
        limits.put(regions.loop.now(), Math.min(ofStream, ofConsumer));
    }

    /** Returns the job, or null when it was not acknowledged. */
    String publish(Client client) {
        String job = jobs.add();
        if (!succeeded(client.request("job", job))) {
            return null;
        }
        jobs.stored(job);
        return job;
    }

    private static boolean succeeded(Message reply) {
        return reply != null && reply.status().isEmpty() && error(TestingSimNode.json(reply)) == 0;
    }

    List<Message> pull(Client client, int batch) {
        List<Message> replies = client.send("$JS.API.CONSUMER.MSG.NEXT.S.c", "{'batch':" + batch + ",'no_wait':true}");
        regions.run(SECOND / 10);
        return replies.stream().filter(reply -> reply.status().isEmpty()).toList();
    }

    /** @param stale whether the client reaches an origin that is cut off from its standby */
    void work(Client client, boolean stale) {
        List<Message> batch = pull(client, random.nextInt(1, 4));
        for (Message job : batch) {
            if (stale) {
                jobs.mayRepeat(job.payload());
            }
            jobs.delivered(job.payload());
        }
        for (Message job : batch) {
            switch (random.nextInt(8)) {
                case 0 -> {}
                case 1 -> client.request(job.reply(), "-NAK");
                case 2, 3, 4 -> client.request(job.reply(), "+TERM");
                default -> ack(client, job);
            }
        }
    }

    private void ack(Client client, Message job) {
        Message reply = client.request(job.reply(), "+ACK");
        jobs.acked(job.payload(), reply != null && reply.status().isEmpty());
    }

    void redrive(Client client) {
        client.request("$JS.API.CONSUMER.REDRIVE.S.c", "{'all':true}");
        jobs.redriveBegan();
        // A batch waits 2 s for a standby that is away.
        regions.run(random.nextBoolean() ? 3 * SECOND : 0);
    }

    void deleteOldest(Client client) {
        JsonNode oldest =
                client.api("STREAM.MSG.GET.S", "{'seq':1,'next_by_subj':'job'}").path("message");
        if (oldest.has("seq")) {
            jobs.deleted(TestingSite.decode(oldest));
            client.api("STREAM.MSG.DELETE.S", "{'seq':" + oldest.get("seq") + "}");
        }
    }

    /** Finishes all jobs that it can get, dead letters included. */
    void drain(Client client) {
        for (int pass = 0; pass < 2; pass++) {
            redrive(client);
            regions.run(ACK_WAIT + SECOND);
            List<Message> batch = pull(client, 1_000);
            batch.forEach(job -> jobs.delivered(job.payload()));
            batch.forEach(job -> ack(client, job));
        }
    }
}

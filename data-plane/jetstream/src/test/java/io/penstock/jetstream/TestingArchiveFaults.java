package io.penstock.jetstream;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.consensus.TestingCluster;
import io.penstock.storage.archive.TestingObjects;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import java.util.function.IntConsumer;

/** The faults that simulations play against the object store. Each ends by itself, in virtual time. */
public final class TestingArchiveFaults {
    public static final String BY_AGE = Stored.json("'metadata':{'penstock.archive_after':'1s'}");
    public static final String BY_SIZE = Stored.json("'metadata':{'penstock.local_bytes':'1KiB'}");

    private static final int NO_MESSAGE = 10037;
    private static final int MAX_SWEEP_SECONDS = 300;

    private enum Fault {
        AWAY,
        FLAKY,
        NOT_FOUND,
        LOST_ANSWERS,
        HANG
    }

    private final TestingCluster cluster;
    private final TestingObjects objects;
    private final Random random;
    private Fault fault;
    private long until;

    public TestingArchiveFaults(TestingCluster cluster, TestingObjects objects) {
        this.cluster = cluster;
        this.objects = objects;
        this.random = cluster.random();
        objects.grace(Duration.ofSeconds(20));
        objects.before((operation, name) -> {
            if (is(Fault.AWAY) || (is(Fault.FLAKY) && random.nextBoolean())) {
                throw new IOException("the store is away");
            }
            if (is(Fault.NOT_FOUND) && operation == TestingObjects.Operation.GET) {
                throw new NoSuchFileException(name);
            }
        });
        objects.after((_, _) -> {
            if (is(Fault.LOST_ANSWERS)) {
                throw new IOException("the answer is lost");
            }
        });
    }

    private boolean is(Fault which) {
        return fault == which && cluster.now() < until;
    }

    /** Makes a node's requests take time, so that they overtake each other and outlive leaders. */
    public void delay(String node, TestingLoops loops) {
        var loop = cluster.loop(node);
        loops.remote = task -> {
            long hang = is(Fault.HANG) ? until - cluster.now() : 0;
            var _ = loop.schedule(hang + random.nextLong(SECOND / 10), task);
        };
    }

    /** May begin a fault, and lets messages age. */
    public void step() {
        if (random.nextInt(12) == 0) {
            fault = Fault.values()[random.nextInt(Fault.values().length)];
            until = cluster.now() + random.nextLong(8 * SECOND);
        }
        cluster.run(random.nextLong(SECOND / 4));
    }

    public void heal() {
        fault = null;
    }

    /** A get may fail or stay unanswered, but never deny or change a message. */
    public static void checkGet(JsonNode answer, String value) {
        if (answer == null) {
            return;
        }
        assertThat(Answers.error(answer)).as("a get of %s", value).isNotEqualTo(NO_MESSAGE);
        if (answer.has("message")) {
            assertThat(Base64.getDecoder().decode(answer.at("/message/data").asText()))
                    .asString(UTF_8)
                    .isEqualTo(value);
        }
    }

    /** Call this after deleting all streams. */
    public void assertNoObjectIsLeft(IntConsumer runWithCheckpoints) {
        for (int i = 0; i < MAX_SWEEP_SECONDS && !objects.names().isEmpty(); i++) {
            runWithCheckpoints.accept(1);
        }
        assertThat(objects.names()).as("objects of deleted streams").isEmpty();
    }
}

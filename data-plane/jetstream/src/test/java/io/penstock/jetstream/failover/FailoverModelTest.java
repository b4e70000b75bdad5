package io.penstock.jetstream.failover;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.Seeds;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingRegions.Client;
import io.penstock.jetstream.TestingRegions.Disks;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.failover.standby.FailoverMirror;
import io.penstock.jetstream.failover.wire.StandbyStatus;
import io.penstock.jetstream.state.source.StreamRole;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A stream fails over between two regions for several rounds, while a third region has its clients and dead letters. Each
 * round has one incident, after which the test restores the standby with the requests that the control plane has for it.
 * {@link StandbyModelTest} checks what one promotion yields. This checks the promises of {@link TestingJobs} after every
 * step, and three rules:
 *
 * <ol>
 *   <li>A stream is deleted only when all that it holds exists elsewhere.
 *   <li>The count of promotions only grows, the last promoted stream serves, and only a promotion revives a superseded one.
 *   <li>Every round ends with a current standby. After a planned promotion, that is the old origin, without a new copy.
 * </ol>
 */
@Tag("generated")
class FailoverModelTest {
    private static final int ROUNDS = 6;
    private static final List<String> RETENTIONS = List.of("workqueue", "interest", "workqueue", "limits");

    @Test
    void noHistoryOfFailoversLosesOrRepeatsAJob() {
        Seeds.play("failback", 48, seed -> new History(seed).play());
    }

    @Test
    void aSeedRepeatsItsHistory() {
        assertThat(new History(1).play()).isEqualTo(new History(1).play());
    }

    /** @param promotions how many there had been when the copy was made */
    private record Backup(Disks disks, int promotions) {}

    private static final class History {
        private final TestingRegions regions = new TestingRegions("east", "north", "west");
        private final TestingSite east = new TestingSite(regions, regions.get(0), "M");
        private final TestingSite north = new TestingSite(regions, regions.get(1), "DEAD");
        private final TestingSite west = new TestingSite(regions, regions.get(2), "S");
        private final Client client = north.region.a;
        private final TestingJobs jobs = new TestingJobs(regions.loop::now);
        private final Map<TestingSite, Backup> backups = new HashMap<>();
        private final List<String> events = new ArrayList<>();
        private final long began = regions.loop.now();
        private final Random random;
        private final String retention;
        private final TestingApplication application;

        private TestingSite live = west;
        private TestingSite other = east;
        private int promotions;

        /** The jobs on disks that are away and will come back. */
        private Set<String> away = Set.of();

        /** When the origin last had the state that the standby has. */
        private long copiedAt;

        /** Whether the other stream has handed over its final state. */
        private boolean handedOver;

        /** The copy from which the other region has started in this round, or null. */
        private Backup restored;

        History(int seed) {
            // The first draws of Random hardly differ between small seeds.
            random = new Random(new SplittableRandom(seed).nextLong());
            retention = RETENTIONS.get(seed % RETENTIONS.size());
            application = new TestingApplication(regions, jobs, random, retention);
        }

        /** Returns what happened. */
        List<String> play() {
            try {
                client.stream("DEAD", "'subjects':['dead']");
                application.declare(west.region.a, "CREATE");
                protect();
                for (int round = 0; round < ROUNDS; round++) {
                    use();
                    if (random.nextInt(4) > 0) {
                        backUp(random.nextInt(3) == 0 ? other : live);
                    }
                    use();
                    incident();
                    use();
                    protect();
                }
                finish();
                return events;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(e.getMessage() + "\nin this history:\n" + String.join("\n", events), e);
            }
        }

        private void note(String event) {
            events.add("%,9d ms: %s".formatted((regions.loop.now() - began) / 1_000_000, event));
        }

        private void run(long nanos) {
            regions.run(nanos);
            observe();
        }

        private void observe() {
            jobs.deadLetters(north.held());
            Set<String> held = new HashSet<>(away);
            List.of(east, north, west).forEach(site -> held.addAll(site.held()));
            jobs.assertOwedAreAmong(held);
            if (other.isUp() && other.role() == StreamRole.STANDBY) {
                copiedAt = Math.max(copiedAt, standby().cutAt());
            }
        }

        private StandbyStatus standby() {
            return other.stream().feature(FailoverMirror.class).status();
        }

        // --- clients ----------------------------------------------------------------------------------------------

        private void use() {
            for (int left = random.nextInt(10); left > 0; left--) {
                switch (random.nextInt(16)) {
                    case 0, 1, 2, 3, 4, 5 -> application.publish(client);
                    case 6, 7, 8, 9 -> application.work(client, false);
                    case 10, 11 -> application.redrive(client);
                    case 12 -> regions.run(random.nextLong(3 * SECOND));
                    case 13 -> application.declare(client, "UPDATE");
                    case 14 -> application.deleteOldest(client);
                    default -> readMirror();
                }
                observe();
            }
            note("jobs in " + live + ": " + live.held() + ", dead: " + north.held());
        }

        /** On other streams a reader is an ordinary consumer, whose copy would collide with the next reader's name. */
        private void readMirror() {
            if (!retention.equals("limits") && other.isUp() && other.role() == StreamRole.STANDBY) {
                // Without the region's prefix, a former name leads to the live stream.
                String request = "{'stream_name':'%s','config':{'durable_name':'reader','ack_policy':'explicit'}}";
                client.api(
                        other.region.name, "CONSUMER.CREATE." + other.name + ".reader", request.formatted(other.name));
            }
        }

        /** The clients of an origin that is cut off go on. */
        private void useCutOff(TestingSite site) {
            long since = regions.loop.now();
            for (int left = random.nextInt(5); left > 0; left--) {
                application.publish(site.region.a);
                application.work(site.region.a, true);
            }
            jobs.uncopiedSince(since);
            observe();
        }

        // --- incidents --------------------------------------------------------------------------------------------

        private void incident() {
            switch (random.nextInt(19)) {
                case 0, 1 -> switchOver();
                case 2, 3 -> interruptSwitch();
                case 4, 5, 6, 7, 8, 9 -> outage();
                case 10, 11 -> rollBackOrigin();
                case 12 -> damageStandby();
                case 13 -> restartOrigin();
                case 14 -> deleteAndRestoreOrigin();
                case 15, 16 -> rollBackOriginWithoutStandby();
                case 17 -> rollBackOriginAndReturnItsDisks();
                default -> deleteLiveStream();
            }
            assertLiveServes();
        }

        private void backUp(TestingSite site) {
            note("the disks of " + site + " are copied");
            backups.put(site, new Backup(site.region.copyDisks(), promotions));
        }

        private void switchOver() {
            // Without the flag, a standby that catches up is promoted in the same way.
            promote(random.nextBoolean() ? "{'planned':true}" : "", Long.MAX_VALUE);
            handedOver = true;
        }

        private void interruptSwitch() {
            TestingSite victim = random.nextBoolean() ? live : other;
            note("a planned promotion in " + other + " begins");
            other.region.a.send("$JS.API.STREAM.PROMOTE." + other.name, "{'planned':true}");
            run(random.nextLong(SECOND / 2));
            if (random.nextBoolean()) {
                kill(victim);
                run(random.nextLong(6 * SECOND));
                start(victim, victim.region.copyDisks());
            } else {
                cut(victim);
                run(random.nextLong(6 * SECOND));
                join();
            }
            run(20 * SECOND);
            if (other.role() != StreamRole.STANDBY) {
                promoted(Long.MAX_VALUE);
                handedOver = true;
            }
        }

        private void outage() {
            TestingSite origin = live;
            boolean standbyFirst = random.nextBoolean();
            if (standbyFirst) {
                kill(other);
                use();
                application.redrive(client);
                observe();
            }
            boolean killed = random.nextInt(3) > 0;
            if (killed) {
                kill(origin);
            } else {
                cut(origin);
            }
            run(SECOND / 2);
            jobs.uncopiedSince(copiedAt);
            if (standbyFirst) {
                start(other, other.region.copyDisks(), origin);
            }
            if (!killed) {
                useCutOff(origin);
                promote("{'planned':false}", copiedAt);
                use();
                useCutOff(origin);
                join();
            } else if (random.nextInt(3) == 0) {
                startEmptyUntilPromoted(origin);
            } else {
                promote("{'planned':false}", copiedAt);
                use();
                returnAfterKill(origin);
            }
        }

        private void startEmptyUntilPromoted(TestingSite origin) {
            Disks own = origin.region.copyDisks();
            away = origin.held();
            note("the disks of " + origin + " are away");
            start(origin, origin.region.emptyDisks());
            promote("{'planned':false}", copiedAt);
            use();
            kill(origin);
            note("the disks of " + origin + " are back");
            start(origin, own);
            away = Set.of();
        }

        private void returnAfterKill(TestingSite origin) {
            if (random.nextInt(3) > 0) {
                start(origin, origin.region.copyDisks());
            } else {
                jobs.originLostDisks();
                startFromBackupOrEmpty(origin);
            }
        }

        private void startFromBackupOrEmpty(TestingSite site) {
            restored = random.nextBoolean() ? backups.get(site) : null;
            note(site + (restored == null ? " loses its disks" : " is rolled back"));
            start(site, restored == null ? site.region.emptyDisks() : restored.disks);
        }

        /** The standby reaches the origin before the operator notices the rollback. */
        private void rollBackOrigin() {
            if (!backups.containsKey(live) || random.nextBoolean()) {
                // Only consumers make progress after this copy, so the rollback loses no message.
                application.publish(client);
                backUp(live);
                application.work(client, false);
                run(3 * SECOND);
            }
            Backup backup = backups.get(live);
            kill(live);
            run(SECOND / 2);
            long stateAt = copiedAt;
            jobs.uncopiedSince(stateAt);
            jobs.originLostDisks();
            note(live + " is rolled back");
            start(live, backup.disks);
            restored = backup;
            if (backup.promotions == promotions && random.nextBoolean()) {
                application.publish(client);
                run(SECOND);
            }
            promote("{'planned':false}", stateAt);
        }

        /** The origin gives new jobs the sequences, keys and numbers of earlier ones, perhaps with its clock behind. */
        private void rollBackOriginWithoutStandby() {
            TestingSite origin = live;
            backUp(origin);
            for (int i = 0; i < 2; i++) {
                application.publish(client);
                application.work(client, false);
                observe();
                application.redrive(client);
                run(SECOND);
            }
            kill(origin);
            run(SECOND / 2);
            kill(other);
            long stateAt = copiedAt;
            jobs.uncopiedSince(stateAt);
            jobs.originLostDisks();

            origin.region.loops.skew = random.nextBoolean() ? -600 * SECOND : 0;
            note(origin + " is rolled back, and its clock is off by " + origin.region.loops.skew / SECOND + " s");
            start(origin, backups.get(origin).disks, other);
            long since = regions.loop.now();
            for (int left = random.nextInt(1, 4); left > 0; left--) {
                application.publish(client);
                application.work(client, true);
                observe();
                if (random.nextBoolean()) {
                    application.redrive(client);
                }
                run(SECOND);
            }
            kill(origin);
            jobs.uncopiedSince(since);
            origin.region.loops.skew = 0;

            start(other, other.region.copyDisks(), origin);
            promote("{'planned':false}", stateAt);
            use();
            start(origin, origin.region.copyDisks());
        }

        /** The standby follows the rolled-back origin, and never gets what is on the disks that return. */
        private void rollBackOriginAndReturnItsDisks() {
            TestingSite origin = live;
            run(6 * SECOND);
            Disks earlier = origin.region.copyDisks();
            kill(other);
            long since = regions.loop.now();
            publishAndRedrive();
            kill(origin);
            Disks own = origin.region.copyDisks();
            away = origin.held();

            note(origin + " is rolled back while its disks are away");
            start(origin, earlier, other);
            start(other, other.region.copyDisks());
            publishAndRedrive();
            kill(origin);
            jobs.uncopiedSince(since);
            promote("{'planned':false}", since);
            use();
            note("the disks of " + origin + " are back");
            start(origin, own);
            away = Set.of();
        }

        private void publishAndRedrive() {
            application.publish(client);
            application.redrive(client);
            run(6 * SECOND);
        }

        private void damageStandby() {
            kill(other);
            use();
            startFromBackupOrEmpty(other);
        }

        private void restartOrigin() {
            kill(live);
            start(live, live.region.copyDisks());
        }

        /** A deletion in REST suspends the stream and takes its subjects, and a restore undoes that. */
        private void deleteAndRestoreOrigin() {
            TestingSite origin = live;
            JsonNode saved = origin.ok("INFO", "").get("config");
            ObjectNode closed = saved.deepCopy();
            closed.withObjectProperty("metadata").put("penstock.suspended", "true");
            closed.putArray("subjects").add("$PENSTOCK.deleted." + origin.name);
            note("the stream in " + origin + " is deleted in REST");
            origin.ok("UPDATE", closed.toString());
            run(SECOND / 2);
            if (random.nextInt(3) > 0) {
                jobs.uncopiedSince(copiedAt);
                promote("{'planned':false}", copiedAt);
                use();
            }
            note("the stream in " + origin + " is restored");
            origin.ok("UPDATE", saved.toString());
            run(SECOND);
        }

        private void deleteLiveStream() {
            long handedOverAt = regions.loop.now();
            switchOver();
            use();
            run(3 * SECOND);
            note("the stream in " + live + " is deleted, with its dead letters");
            jobs.allDeleted();
            live.ok("DELETE", "");
            north.ok("PURGE", "");
            handedOver = false;
            run(3 * SECOND);
            if (random.nextBoolean()) {
                kill(other);
                start(other, other.region.copyDisks());
            }
            assertThat(other.role()).as("the stale stream's role").isEqualTo(StreamRole.SUPERSEDED);
            assertThat(application.pull(other.region.a, 1)).as("stale jobs").isEmpty();
            if (random.nextBoolean()) {
                jobs.uncopiedSince(handedOverAt);
                promote("{'planned':false}", handedOverAt);
            } else {
                declareAgain();
            }
        }

        /** The new stream begins another line, which earlier copies of the disks know nothing of. */
        private void declareAgain() {
            note("the stream is declared again");
            if (other == west) {
                west.ok("DELETE", "");
            }
            application.declare(west.region.a, "CREATE");
            live = west;
            other = east;
            if (east.stream() != null) {
                assertLiveServes();
                east.ok("DELETE", "");
            }
            promotions = 0;
            backups.clear();
        }

        private void kill(TestingSite site) {
            note(site + " is killed");
            observe();
            site.kill();
        }

        private void cut(TestingSite site) {
            note(site + " is cut off");
            regions.gateways.cut(site.region.name);
        }

        private void start(TestingSite site, Disks disks, TestingSite... cutOff) {
            note(site + " starts");
            site.start(disks);
            join(cutOff);
        }

        private void join(TestingSite... cutOff) {
            regions.gateways.heal();
            List.of(cutOff).forEach(site -> regions.gateways.cut(site.region.name));
            run(6 * SECOND);
        }

        // --- the operator -----------------------------------------------------------------------------------------

        /** @param stateAt the promoted stream must have all changes from before it */
        private void promote(String body, long stateAt) {
            note("the stream in " + other + " is promoted " + body);
            other.ok("PROMOTE", body);
            promoted(stateAt);
        }

        private void promoted(long stateAt) {
            TestingSite origin = live;
            live = other;
            other = origin;
            int count = Promotion.of(live.stream().machine().config()).count();
            assertThat(count).as("the count of promotions").isGreaterThan(promotions);
            promotions = count;
            run(SECOND);
            application.assertSettingsOf(client, stateAt);
        }

        private void assertLiveServes() {
            run(SECOND);
            assertThat(other.role())
                    .as("the role of the stream in " + other)
                    .isIn(null, StreamRole.SUPERSEDED, StreamRole.STANDBY);
            String job = application.publish(other.region.a);
            assertThat(live.held()).as("the last promoted stream").contains(job);
        }

        /** Gives the live stream a current standby in the other region. */
        private void protect() {
            if (other.role() == StreamRole.SUPERSEDED) {
                retire();
            } else if (restored != null && other.stream() != null && standby().stopped()) {
                note("the stopped standby is deleted");
                other.ok("DELETE", "");
            }
            observe();
            if (other.stream() == null) {
                note("a new standby is created in " + other);
                String limit = ",'max_msgs':" + live.stream().machine().config().maxMsgs();
                other.ok("CREATE", config(other.name, TestingFailover.mirrorOf(live.name) + limit));
            }
            long since = regions.loop.now();
            run(5 * SECOND);
            assertThat(other.ok("INFO", "").at("/failover/error").asText())
                    .as("the standby's error")
                    .isEmpty();
            assertThat(standby().cutAt()).as("the time of the standby's state").isGreaterThan(since);
            assertThat(standby().missingConsumers()).as("missing consumers").isZero();
            assertThat(other.held()).as("the standby's jobs").containsAll(live.held());
            jobs.allCopied();
            handedOver = false;
            restored = null;
        }

        /** Turns the superseded stream into the standby, or publishes what only it has and deletes it. */
        private void retire() {
            JsonNode uncopied = other.ok("UNCOPIED", "");
            if (uncopied.get("in_place").asBoolean()) {
                note("the stream in " + other + " is demoted");
                other.ok("DEMOTE", "");
                return;
            }
            assertThat(handedOver)
                    .withFailMessage("a planned promotion needs a new copy: %s", uncopied)
                    .isFalse();
            List<String> saved = new ArrayList<>();
            uncopied.get("jobs").forEach(job -> saved.add(TestingSite.decode(job)));
            long first = uncopied.get("first_seq").asLong();
            Stored.messages(other.stream()).stream()
                    .filter(message -> first > 0 && message.sequence() >= first)
                    .forEach(message -> saved.add(Stored.payload(message)));
            note("the stream in " + other + " is deleted once these are published again: " + saved);
            for (String job : saved) {
                // The successor has no common past with a stream from before an earlier promotion.
                if (restored != null && restored.promotions < promotions - 1) {
                    jobs.mayRepeat(job);
                }
                assertThat(client.json("job", job).get("error")).isNull();
            }
            other.ok("DELETE", "");
        }

        private void finish() {
            note("the workers finish");
            application.drain(client);
            observe();
            jobs.assertAllFinished();
            if (!retention.equals("limits")) {
                assertThat(live.held()).as("finished jobs in the queue").isEmpty();
            }
        }
    }
}

package io.penstock.jetstream.sourcing;

import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.Cut;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.cut.Erasures;
import io.penstock.jetstream.state.cut.Removal;
import io.penstock.jetstream.state.cut.RemovalLog;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the removals in an origin do to its mirrors. */
class MirrorRemovalsTest {
    private static final String MIRROR = "'mirror':{'name':'O'}";
    private static final String FOLLOWER = MIRROR + ",'mirror_direct':true";
    private static final String SUSPENDED = ",'metadata':{'penstock.suspended':'true'}";

    private final TestingSimNode node = new TestingSimNode().start();

    private void origin(String more) {
        node.create("O", "'subjects':['o.*'],'allow_direct':true" + more);
        List.of("a", "b", "c", "d", "e").forEach(key -> node.publish("o." + key, key));
    }

    private void api(String request, String body) {
        assertThat(node.api(request, json(body)).get("error")).isNull();
    }

    private List<String> settled(String stream) {
        node.loop.advance(3 * SECOND);
        return node.payloads(stream);
    }

    /** The sequences whose bytes a stream has overwritten. */
    private List<Long> erased(String stream) {
        var logs = Cut.removalsOf(node.stream(stream).machine());
        var log = logs.openForMirror("test", RemovalLog.Content.ERASURES, 0, new TreeMap<>());
        List<Long> sequences = new ArrayList<>();
        for (ByteReader in = new ByteReader(log.page(1 << 10)); in.hasMore(); ) {
            sequences.add(Removal.read(in).from());
        }
        logs.close(log);
        return sequences;
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void aBackupFollowsOnlyErasuresAndOneThatAskedToAnswerFollowsAll(String storage) {
        String stored = ",'storage':'" + storage + "'";
        origin(stored);
        node.create("BACKUP", MIRROR + stored);
        node.create("SECOND", "'mirror':{'name':'BACKUP'}");
        node.create("AUDIT", MIRROR + ",'deny_delete':true");
        node.create("FOLLOWER", FOLLOWER + stored);
        node.loop.advance(SECOND);
        assertThat(MirrorReads.answers(node.stream("BACKUP"))).isTrue();

        api("STREAM.MSG.DELETE.O", "{'seq':2}");
        assertThat(settled("BACKUP")).containsExactly("a", "c", "d", "e");
        assertThat(MirrorReads.answers(node.stream("BACKUP"))).isTrue();
        api("STREAM.MSG.DELETE.O", "{'seq':3,'no_erase':true}");
        api("STREAM.PURGE.O", "{'filter':'o.d'}");
        assertThat(settled("FOLLOWER")).containsExactly("a", "e");
        api("STREAM.PURGE.O", "");
        node.publish("o.f", "f");

        assertThat(settled("FOLLOWER")).containsExactly("f");
        assertThat(MirrorReads.answers(node.stream("FOLLOWER"))).isTrue();
        for (String backup : List.of("BACKUP", "SECOND")) {
            assertThat(node.payloads(backup)).containsExactly("a", "c", "d", "e", "f");
            assertThat(erased(backup)).containsExactly(2L);
        }
        assertThat(node.payloads("AUDIT")).hasSize(6);
        assertThat(MirrorReads.answers(node.stream("BACKUP"))).isFalse();
    }

    @Test
    void sendingBackTheInheritedSettingDoesNotMakeABackupFollow() {
        origin("");
        node.create("M", MIRROR);
        node.update("M", FOLLOWER);
        api("STREAM.PURGE.O", "");
        assertThat(settled("M")).hasSize(5);
        node.crash();
        api("STREAM.DELETE.O", "");
        assertThat(MirrorReads.answers(node.stream("M"))).isFalse();
        api("STREAM.PURGE.M", "{'seq':6}");
        assertThat(MirrorReads.answers(node.stream("M"))).isTrue();
    }

    @Test
    void removalsReachAMirrorThatWasStoppedAcrossACrash() {
        origin("");
        node.create("BACKUP", MIRROR);
        node.create("FOLLOWER", FOLLOWER);
        node.loop.advance(SECOND);
        node.update("BACKUP", MIRROR + SUSPENDED);
        node.update("FOLLOWER", FOLLOWER + SUSPENDED);
        api("STREAM.MSG.DELETE.O", "{'seq':4}");
        api("STREAM.PURGE.O", "{'seq':3}");
        node.checkpoint();
        node.crash();
        assertThat(settled("BACKUP")).hasSize(5);

        node.update("BACKUP", MIRROR + ",'metadata':{'penstock.suspended':'false'}");
        node.update("FOLLOWER", FOLLOWER + ",'metadata':{'penstock.suspended':'false'}");
        assertThat(settled("BACKUP")).containsExactly("a", "b", "c", "e");
        assertThat(node.payloads("FOLLOWER")).containsExactly("c", "e");
    }

    private void suspend(String mirror, String config, boolean suspended) {
        node.update(mirror, config + ",'metadata':{'penstock.suspended':'" + suspended + "'}");
    }

    private void publish(int messages) {
        for (int i = 0; i < messages; i++) {
            node.publish("o.x", "x");
        }
    }

    private void delete(int from, int to, boolean erase) {
        for (int sequence = from; sequence <= to; sequence++) {
            api("STREAM.MSG.DELETE.O", "{'seq':" + sequence + ",'no_erase':" + !erase + "}");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anErasureReachesABackupThatIsManyDeletionsBehind(boolean othersErased) {
        origin("");
        node.create("M", MIRROR);
        publish(8_000);
        assertThat(settled("M")).hasSize(8_005);
        suspend("M", MIRROR, true);
        delete(2, 2, true);
        delete(6, 8_005, othersErased);
        node.checkpoint();
        node.crash();

        suspend("M", MIRROR, false);
        node.loop.advance(3 * SECOND);
        assertThat(node.payloads("M").subList(0, 4)).containsExactly("a", "c", "d", "e");
        assertThat(node.payloads("M").size()).isEqualTo(othersErased ? 4 : 8_004);
    }

    @Test
    void anErasureIsRefusedWhileAMirrorIsTooManyBehind() {
        int most = Erasures.MAX_UNCONFIRMED;
        origin("");
        node.create("M", MIRROR);
        node.create("AUDIT", MIRROR + ",'deny_delete':true" + SUSPENDED);
        publish(most);
        node.loop.advance(3 * SECOND);
        suspend("M", MIRROR, true);
        delete(1, most, true);

        assertThat(node.api("STREAM.MSG.DELETE.O", json("{'seq':" + (most + 1) + "}"))
                        .at("/error/description")
                        .asText())
                .startsWith("mirror M is 50000 erasures behind");
        delete(most + 2, most + 2, false);
        suspend("M", MIRROR, false);
        assertThat(settled("M").size()).isEqualTo(5);
        delete(most + 1, most + 1, true);
        assertThat(settled("M").size()).isEqualTo(4);
        Erasures left = node.stream("O").machine().features().erasures();
        assertThat(left.count() - left.forgotten()).isEqualTo(Erasures.MIN_KEPT);
    }

    @Test
    void aBucketsMirrorLosesExpiredKeysAndPurgedChunks() {
        node.create("KV_b", "'subjects':['k.*'],'allow_msg_ttl':true,'max_age':60000000000,'deny_delete':true");
        node.create("KV_m", "'mirror':{'name':'KV_b'},'deny_delete':true");
        node.create("OBJ_b", "'subjects':['c.*']");
        node.create("OBJ_m", "'mirror':{'name':'OBJ_b'}");
        node.publish("k.short", "short", "Nats-TTL", "2s");
        node.publish("k.long", "long");
        for (int i = 0; i < 9_000; i++) {
            node.publish(i % 3_000 == 1 ? "c.kept" : "c.gone", "x");
        }
        assertThat(node.payloads("KV_m")).hasSize(2);
        api("STREAM.PURGE.OBJ_b", "{'filter':'c.gone'}");

        node.loop.advance(2 * SECOND);
        assertThat(settled("KV_m")).containsExactly("long");
        assertThat(node.payloads("OBJ_m")).hasSize(3);
        node.loop.advance(60 * SECOND);
        assertThat(node.payloads("KV_m")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'mirror':{'name':'O','subject_transforms':[{'src':'o.*','dest':'m.{{wildcard(1)}}'}]}",
                "'mirror':{'name':'O'},'subject_transform':{'src':'o.*','dest':'m.{{wildcard(1)}}'}"
            })
    void aPurgeBySubjectReachesAMirrorThatRenamesSubjects(String renaming) {
        origin("");
        node.create("BACKUP", renaming);
        node.create("FOLLOWER", renaming + ",'mirror_direct':true");
        node.loop.advance(2 * SECOND);
        api("STREAM.PURGE.O", "{'filter':'o.b'}");
        assertThat(settled("BACKUP")).hasSize(5);
        assertThat(MirrorReads.answers(node.stream("BACKUP"))).isFalse();
        assertThat(node.payloads("FOLLOWER")).containsExactly("a", "c", "d", "e");

        suspend("FOLLOWER", renaming + ",'mirror_direct':true", true);
        api("STREAM.PURGE.O", "{'filter':'o.d'}");
        node.crash();
        suspend("FOLLOWER", renaming + ",'mirror_direct':true", false);
        assertThat(settled("FOLLOWER")).containsExactly("a", "c", "e");
    }

    @Test
    void anIdleMirrorAsksNothingAndStillHearsOfRemovals() {
        origin(",'max_msgs':100,'allow_msg_schedules':true");
        node.publish("o.later", "job", "Nats-Schedule", "@every 1h", "Nats-Schedule-Target", "o.run");
        node.create("BACKUP", MIRROR);
        node.create("FOLLOWER", FOLLOWER);
        node.loop.advance(5 * SECOND);
        var requests = node.inbox("$JS.API.STREAM.LETTERS.>");
        node.loop.advance(100 * SECOND);
        assertThat(requests.messages).isEmpty();

        // A new feed would report these gaps as the work of limits, which this follower keeps.
        api("STREAM.PURGE.O", "{'seq':3}");
        assertThat(settled("FOLLOWER")).containsExactly("c", "d", "e", "job");
        api("STREAM.MSG.DELETE.O", "{'seq':4}");
        api("STREAM.PURGE.O", "{'filter':'o.later'}");
        assertThat(settled("BACKUP")).containsExactly("a", "b", "c", "e", "job");
        assertThat(node.stream("BACKUP").machine().features().schedules().size())
                .isZero();
        assertThat(requests.messages).isNotEmpty();

        node.loop.advance(3 * SECOND);
        requests.messages.clear();
        node.loop.advance(10 * SECOND);
        assertThat(requests.messages).isEmpty();
    }

    @Test
    void aMirrorWithLongerLimitsKeepsWhatOnlyLimitsRemoved() {
        origin(",'max_msgs':5");
        node.create("M", FOLLOWER);
        node.loop.advance(SECOND);
        node.publish("o.f", "f");
        api("STREAM.MSG.DELETE.O", "{'seq':3,'no_erase':true}");
        assertThat(settled("M")).containsExactly("a", "b", "d", "e", "f");
        api("STREAM.PURGE.O", "");
        assertThat(settled("M")).containsExactly("a");
        assertThat(MirrorReads.answers(node.stream("M"))).isFalse();
    }

    /** The trash takes a stream's {@code max_age} away too. */
    @Test
    void historyStaysWhenTheOriginsLimitsAreLifted() {
        origin(",'max_age':5000000000");
        node.create("M", FOLLOWER);
        node.loop.advance(8 * SECOND);
        node.update("O", "'subjects':['o.*'],'allow_direct':true");
        assertThat(settled("M")).hasSize(5);
        node.crash();
        assertThat(settled("M")).hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'max_msgs_per_subject':5",
                "'max_msgs_per_subject':-1",
                "'max_msgs_per_subject':1,'max_age':90000000000"
            })
    void aBucketWithMoreHistoryThanItsOriginIsABackup(String limits) {
        String bucket = "'subjects':['k.*'],'allow_direct':true,'max_msgs_per_subject':";
        node.create("KV_b", bucket + "1,'max_age':5000000000");
        node.create("KV_m", "'mirror':{'name':'KV_b'}," + limits);
        node.publish("k.a", "old");
        node.loop.advance(SECOND);
        node.publish("k.a", "new");
        node.loop.advance(SECOND);
        List<String> copied = node.payloads("KV_m");

        node.loop.advance(8 * SECOND);
        node.update("KV_b", bucket + "-1");

        assertThat(settled("KV_m")).contains("new").isEqualTo(copied);
        assertThat(MirrorReads.answers(node.stream("KV_m"))).isFalse();
    }

    @Test
    void aMessageThatTheOriginLosesToDamageStays() {
        origin("");
        node.create("M", FOLLOWER);
        node.loop.advance(2 * SECOND);
        StreamLeader origin = node.stream("O");
        origin.group().propose(RecordType.MESSAGES_LOST, origin.id(), new byte[] {3}, Waiter.NOBODY);
        node.loop.runAll();
        api("STREAM.PURGE.O", "{'seq':3}");

        assertThat(settled("O")).containsExactly("d", "e");
        assertThat(node.payloads("M")).containsExactly("c", "d", "e");
    }

    @Test
    void aMirrorThatDeniesPurgesOnlyErases() {
        origin("");
        node.create("M", FOLLOWER + ",'deny_purge':true");
        node.loop.advance(2 * SECOND);
        api("STREAM.MSG.DELETE.O", "{'seq':2}");
        api("STREAM.PURGE.O", "");
        assertThat(settled("M")).containsExactly("a", "c", "d", "e");
    }

    @Test
    void aCopyOfAMirrorsConfigurationIsOfTheSameKind() {
        origin("");
        node.create("BACKUP", MIRROR);
        node.create("FOLLOWER", FOLLOWER);
        for (String name : List.of("BACKUP", "FOLLOWER")) {
            ObjectNode config = (ObjectNode) node.api("STREAM.INFO." + name, "").get("config");
            api("STREAM.CREATE." + name + "2", config.put("name", name + "2").toString());
        }
        node.loop.advance(2 * SECOND);
        api("STREAM.PURGE.O", "");
        assertThat(settled("BACKUP2")).hasSize(5);
        assertThat(node.payloads("FOLLOWER2")).isEmpty();
    }

    @Test
    void aBackupThatHasMissedAPurgeDoesNotAnswer() {
        origin("");
        node.create("M", MIRROR + ",'max_msgs':100");
        node.update("O", "'subjects':['o.*'],'allow_direct':true,'max_msgs':10");
        node.loop.advance(2 * SECOND);
        api("STREAM.PURGE.O", "");
        node.checkpoint();
        node.crash();
        assertThat(settled("M")).hasSize(5);
        assertThat(MirrorReads.answers(node.stream("M"))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"workqueue", "interest"})
    void aMirrorKeepsWhatItTookFromAQueue(String retention) {
        node.create("O", "'allow_direct':true,'retention':'" + retention + "'");
        node.create("M", FOLLOWER);
        node.publish("O", "job");
        assertThat(settled("O")).isEmpty();
        assertThat(settled("M")).containsExactly("job");
        assertThat(MirrorReads.answers(node.stream("M"))).isFalse();
        if (retention.equals("interest")) {
            assertThat(node.update("O", "'allow_direct':true").get("error")).isNull();
            assertThat(settled("M")).containsExactly("job");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 6})
    void anOriginThatWasCreatedAgainRemovesNothingOfTheEarlierOne(int firstSequence) {
        origin("");
        node.create("M", FOLLOWER);
        node.loop.advance(SECOND);
        api("STREAM.DELETE.O", "");
        origin(",'first_seq':" + firstSequence);
        node.publish("o.f", "f");
        node.loop.advance(3 * SECOND);
        api("STREAM.MSG.DELETE.O", "{'seq':" + firstSequence + "}");
        api("STREAM.PURGE.O", "");
        assertThat(settled("M")).containsExactly("a", "b", "c", "d", "e");
    }
}

package io.penstock.controlplane.recovery.failover;

import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.stream.StreamAccess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The configuration and the room of a stream that failing back creates again. */
class StandbyFormTest {
    private static final String OTHER = """
            num_replicas:3,storage:'memory',compression:'s2',persist_mode:'async',placement:{cluster:'west',tags:['a']},
            metadata:{'penstock.leader_reads':'true','penstock.long_gap':'true','penstock.deletion_protection':'true',
            'penstock.single_replica':'true'}""";

    private static StreamInfo stream(String name, String region, String config, String state) {
        return new StreamInfo(json(
                "cluster:{name:'" + region + "'},config:{name:'" + name + "'," + config + "},state:{" + state + "}"));
    }

    private static JsonNode comesBack(String own, String live) {
        StandbyForm form = StandbyForm.of(new StreamAccess.Found("acct", stream("S", "east", own, ""), false));
        FailbackPlan stored = StoredRequests.read(
                StoredRequests.write(new FailbackPlan(form, "", 0, form, "", 0)), FailbackPlan.class);
        return stored.home().mirrorOf(stream("M", "west", live, ""));
    }

    /** A promotion takes all other settings from the origin. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "num_replicas:1,storage:'file',persist_mode:'async'",
                "compression:'none',placement:{tags:['ssd']}",
                "num_replicas:5,placement:{cluster:'east'}"
            })
    void theSettingsOfAStreamsOwnPlaceComeBack(String own) {
        assertThat(comesBack(own, OTHER))
                .isEqualTo(json("name:'S',mirror:{name:'M'},metadata:{'penstock.failover':'true'}," + own));
    }

    @Test
    void policiesComeBackAndAnArchiveStays() {
        String own =
                "'penstock.leader_reads':'true','penstock.single_replica':'true','penstock.archive_after':'7 days'";
        String live = "'penstock.archive_after':'1h','penstock.local_bytes':'1GB',team:'red'";
        assertThat(comesBack("metadata:{" + own + "}", "metadata:{" + live + "}")
                        .get("metadata"))
                .isEqualTo(json(own + ",'penstock.local_bytes':'1GB',team:'red','penstock.failover':'true'"));
    }

    @Test
    void denialsOfTheLiveStreamAreLeftToThePromotion() {
        String own = "deny_delete:false,deny_purge:false,allow_rollup_hdrs:true";
        assertThat(comesBack(own, "deny_delete:true,deny_purge:true,allow_rollup_hdrs:false"))
                .isEqualTo(json("name:'S',mirror:{name:'M'},metadata:{'penstock.failover':'true'}," + own));
    }

    @Test
    void atomicBatchesOfTheLiveStreamWinOverAsyncWrites() {
        assertThat(comesBack("persist_mode:'async'", "allow_atomic:true").has("persist_mode"))
                .isFalse();
    }

    /** The superseded stream has 100 bytes in ten messages, and the live one 300 bytes. Both have three replicas. */
    private static void requireRoom(String account, String mirror, long consumers, long sideMessages) {
        CopyRoom.require(
                json(account),
                CopyRoom.toFailBack(
                        stream("S", "east", "num_replicas:3", "messages:10,bytes:100,consumer_count:1"),
                        stream("M", "west", "num_replicas:3", "messages:30,bytes:300"),
                        json(mirror),
                        consumers,
                        sideMessages));
    }

    @Test
    void theCopyAndTheSideStreamMustFitOnceTheSupersededStreamIsGone() {
        requireRoom("storage:1200,limits:{max_storage:1800}", "", 0, 0);
        assertThatThrownBy(() -> requireRoom("storage:1200,limits:{max_storage:1799}", "", 0, 0))
                .hasMessageContaining("for 1 more bytes");
        assertThatThrownBy(() -> requireRoom("storage:1200,limits:{max_storage:1800}", "", 0, 5))
                .hasMessageContaining("for 150 more bytes");
        assertThatThrownBy(() -> requireRoom("storage:1200,limits:{max_storage:1800}", "max_bytes:310", 0, 0))
                .hasMessageContaining("for 30 more bytes");
        requireRoom("storage:1200,limits:{max_storage:-1}", "max_bytes:9000", 0, 10);
    }

    @Test
    void aTierCountsOneReplicaAndConsumersCountToo() {
        String tier = "tiers:{R3:{storage:400,consumers:3,limits:{max_storage:600,max_consumers:4}}}";
        requireRoom(tier, "", 2, 0);
        assertThatThrownBy(() -> requireRoom(tier, "", 2, 1)).hasMessageContaining("for 10 more bytes");
        assertThatThrownBy(() -> requireRoom(tier, "", 3, 0)).hasMessageContaining("1 more consumers");
    }
}

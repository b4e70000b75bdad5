package io.penstock.controlplane.tenants.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.tenants.account.AccountLimits.JetStream;
import io.penstock.controlplane.testing.SampleOf;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether new limits leave room for what an account uses. */
class AccountUseTest {
    private static final JetStream UNLIMITED = jetStream(-1, -1, -1, -1);
    private static final AccountUse.Use USE = use(
            "config:{name:'F',num_replicas:3},state:{bytes:100,messages:7,consumer_count:2}",
            "config:{name:'M',num_replicas:3,storage:'memory'},state:{bytes:40,messages:1,consumer_count:3}");

    @Test
    void memoryAndFilesAreCountedApart() {
        assertThat(USE.tiers()).isEqualTo(Map.of("R3", new AccountUse.Part(2, 5, 40, 100, 40, 100)));
        assertThat(USE.affected())
                .isEqualTo(Map.of("streams", 2L, "consumers", 5L, "messages", "8", "bytes", 140L, "connections", 9L));
    }

    @ParameterizedTest
    @CsvSource({
        "40, 100, 2, 5,",
        "40, 100, 0, 0,",
        "39, 100, 2, 5, memory_bytes",
        "0, 100, 2, 5, memory_bytes",
        "40, 99, 2, 5, storage_bytes",
        "40, 100, 1, 5, streams",
        "40, 100, 2, 4, consumers"
    })
    void aJetStreamLimitMayFallToTheUseButNotBelow(
            long memory, long storage, long streams, long consumers, String limit) {
        JetStream next = jetStream(memory, storage, streams, consumers);
        assertThat(refusedLimit(flat(UNLIMITED), flat(next), USE))
                .isEqualTo(limit == null ? null : "jetstream." + limit);
        for (AccountLimits old : List.of(flat(UNLIMITED), tier("R3", UNLIMITED))) {
            assertThat(refusedLimit(old, tier("R3", next), USE)).isEqualTo(limit == null ? null : "tiers.R3." + limit);
        }
    }

    @ParameterizedTest
    @CsvSource({"9, 3, 2,", "8, 3, 2, connections", "9, 2, 2, imports", "9, 3, 1, exports"})
    void soMayConnectionsImportsAndExports(long connections, long imports, long exports, String limit) {
        var next = new AccountLimits(connections, -1, -1, -1, imports, exports, 0, true, false, UNLIMITED, null);
        assertThat(refusedLimit(flat(UNLIMITED), next, USE)).isEqualTo(limit);
    }

    @Test
    void aLimitThatIsExceededAlreadyMayStayOrRise() {
        assertThat(refusedLimit(flat(jetStream(1, 1, 1, 1)), flat(jetStream(1, 2, 1, 2)), USE))
                .isNull();
        assertThat(refusedLimit(tier("R3", jetStream(1, 1, 1, 1)), tier("R3", jetStream(1, 2, 1, 2)), USE))
                .isNull();
    }

    @Test
    void aTierStaysWhileItHasStreamsOrMqttData() {
        assertThat(refusedLimit(tier("R3", UNLIMITED), tier("R1", UNLIMITED), USE))
                .isEqualTo("tiers.R3");
        AccountUse.Use mqtt =
                use("config:{name:'" + MqttStreams.RETAINED + "',num_replicas:3},state:{bytes:10,consumer_count:4}");
        assertThat(mqtt.all()).isEqualTo(new AccountUse.Part(0, 0, 0, 10, 0, 10));
        assertThatThrownBy(() -> AccountUse.requireRoom(tier("R3", UNLIMITED), tier("R1", UNLIMITED), mqtt, 0, 0))
                .hasMessageContaining("MQTT data needs the tier R3");
    }

    @ParameterizedTest
    @CsvSource({
        "5, 5, 5, 5, false",
        "6, -1, 0, 0, false",
        "4, 5, 5, 5, true",
        "5, 4, 5, 5, true",
        "5, 5, 4, 5, true",
        "5, 5, 5, 4, true"
    })
    void onlyALowerLimitNeedsTheBroker(long memory, long storage, long streams, long consumers, boolean lower) {
        JetStream old = jetStream(5, 5, 5, 5);
        JetStream next = jetStream(memory, storage, streams, consumers);
        assertThat(AccountUse.lowersJetStream(flat(old), flat(next))).isEqualTo(lower);
        assertThat(AccountUse.lowersJetStream(tier("R3", old), tier("R3", next)))
                .isEqualTo(lower);
        assertThat(AccountUse.lowersJetStream(tier("R3", old), tier("R1", next)))
                .isTrue();
    }

    private static Object refusedLimit(AccountLimits old, AccountLimits next, AccountUse.Use use) {
        try {
            AccountUse.requireRoom(old, next, use, /* exports= */ 2, /* imports= */ 3);
            return null;
        } catch (ProblemException refused) {
            assertThat(refused.code()).isEqualTo(ErrorCode.LIMIT_BELOW_USAGE);
            return refused.params().get("limit");
        }
    }

    private static AccountUse.Use use(String... streams) {
        return AccountUse.of(
                Stream.of(streams)
                        .map(one -> new StreamInfo(SampleOf.json(one)))
                        .toList(),
                Optional.of(9L));
    }

    private static JetStream jetStream(long memory, long storage, long streams, long consumers) {
        return new JetStream(memory, storage, streams, consumers, -1, -1, -1, false);
    }

    private static AccountLimits flat(JetStream limits) {
        return new AccountLimits(-1, -1, -1, -1, -1, -1, 0, true, false, limits, null);
    }

    private static AccountLimits tier(String name, JetStream limits) {
        return new AccountLimits(-1, -1, -1, -1, -1, -1, 0, true, false, null, Map.of(name, limits));
    }
}

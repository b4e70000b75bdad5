package io.penstock.jetstream.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.header.Headers;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FairKeysAcrossRegionsTest extends TestingFailover {
    private JsonNode declare(String metadata) {
        return west.api(
                "CONSUMER.CREATE.S.c",
                Stored.json("{'stream_name':'S','config':{'durable_name':'c','ack_policy':'explicit','ack_wait':"
                        + 3_600 * TestingRegions.SECOND + ",'metadata':{'penstock.key_token':'2'," + metadata + "}}}"));
    }

    @ParameterizedTest
    @CsvSource({"penstock.key_limit,2", "penstock.rate,5/s"})
    void refusesASettingThatAnotherRegionWouldIgnore(String key, String value) {
        mirrored("S", "");
        String setting = "'" + key + "':'" + value + "'";
        westRegion.hosts.accounts().regionUpgraded("east", false);
        assertThat(TestingRegions.description(declare(setting))).contains(key + " needs release 0.7.0");

        westRegion.hosts.accounts().regionUpgraded("east", true);
        assertThat(declare(setting).get("error")).isNull();
    }

    private void importJobs(int count) {
        mirrored("S", ",'retention':'workqueue'");
        declare("'penstock.key_limit':'2'");
        for (int i = 1; i <= count; i++) {
            west.client.publish("s.k" + i % 3, null, Headers.NONE, new byte[] {1});
        }
        settle();
        work(west, "S.c", 9);
        settle();
        assertThat(machine(eastRegion, "M").consumer("c").pending().waiting()).isGreaterThan(count - 10);
    }

    private void assertCopyIsExact() {
        ConsumerState copy = machine(eastRegion, "M").consumer("c");
        ConsumerState original = machine(westRegion, "S").consumer("c");
        assertThat(copy.progress()).isEqualTo(original.progress());
        assertThat(copy.pending().waiting()).isEqualTo(original.pending().waiting());
    }

    @Test
    void aCutCarriesOnlyThePendingMessagesThatChanged() {
        importJobs(5_000);
        Random random = new Random(1);
        for (int round = 0; round < 12; round++) {
            long before = regions.gateways.carriedBytes;
            west.json("s.k" + random.nextInt(5), "more");
            for (Message job : pull(west, "S.c", 9)) {
                west.send(job.reply(), random.nextInt(3) == 0 ? "-NAK 1s" : "+ACK");
            }
            west.api("STREAM.MSG.DELETE.S", "{\"seq\":" + (100 + random.nextInt(4_000)) + "}");
            settle();

            assertCopyIsExact();
            // The whole pending set has about 35,000 bytes.
            assertThat(regions.gateways.carriedBytes - before).isLessThan(10_000);
        }
        eastRegion.restart();
        settle();
        assertCopyIsExact();

        failOver();
        assertThat(work(east, "M.c", 99)).isNotEmpty();
    }

    @Test
    void aCopyThatDiffersFromTheLastCutIsFetchedWhole() {
        importJobs(500);
        StreamMachine standby = machine(eastRegion, "M");
        standby.consumerTable().edit(standby.consumer("c"), copy -> copy.ack(400, 0));

        work(west, "S.c", 1);
        regions.run(15 * TestingRegions.SECOND);

        assertCopyIsExact();
        assertThat(standby.features().standby().missingConsumers()).isEmpty();
    }

    @Test
    void aPromotedStandbyHasTheWaitingJobsAndKeepsTheLimit() {
        mirrored("S", ",'retention':'workqueue'");
        declare("'penstock.key_limit':'2'");
        List.of("a1", "a2", "a3", "a4", "b1").forEach(job -> west.json("s." + job.charAt(0), job));
        List<Message> first = pull(west, "S.c", 9);
        assertThat(first).extracting(Message::payload).containsExactly("a1", "a2", "b1");
        ack(west, first.getFirst());
        ack(west, first.getLast());
        settle();

        failOver();

        assertThat(pull(east, "M.c", 9))
                .extracting(Message::payload)
                .hasSizeBetween(1, 2)
                .isSubsetOf("a2", "a3");
    }
}

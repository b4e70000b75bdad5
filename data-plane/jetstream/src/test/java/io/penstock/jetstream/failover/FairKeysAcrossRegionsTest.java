package io.penstock.jetstream.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.List;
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

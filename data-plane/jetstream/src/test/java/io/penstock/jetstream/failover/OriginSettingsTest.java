package io.penstock.jetstream.failover;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.TestingFailover;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The standby M has longer limits than S. After a round, S has its own settings again. */
class OriginSettingsTest extends TestingFailover {
    private static final String PLANNED = "{'planned':true}";
    private static final String SHORT =
            ",'max_msgs':2,'max_msgs_per_subject':3,'max_bytes':1000000,'max_age':" + 3600 * SECOND;

    private void switchOver(String from, String to) {
        north.ok("STREAM.PROMOTE." + to, PLANNED);
        demote(from);
    }

    private void demote(String stream) {
        assertThat(description(north.manage("STREAM.DEMOTE." + stream, ""))).isEmpty();
        settle();
    }

    private void copyHome() {
        assertThat(description(west.api("west", "STREAM.DELETE.S", ""))).isEmpty();
        settle();
        assertThat(description(west.api("west", "STREAM.CREATE.S", config("S", mirrorOf("M")))))
                .isEmpty();
        settle();
    }

    private JsonNode settingsOfS() {
        JsonNode config = west.info("S").get("config");
        ((ObjectNode) config.get("metadata"))
                .properties()
                .removeIf(key -> key.getKey().startsWith("penstock."));
        return config;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLimitsComeBackInEachRoundAndTheStandbyKeepsWhatTheyRemove(boolean planned) {
        mirrored("S", SHORT);
        JsonNode before = settingsOfS();
        publish(west, 1, 2);
        settle();
        if (planned) {
            switchOver("S", "M");
        } else {
            failOver();
            regions.heal();
            settle();
            copyHome();
        }
        publish(east, 3, 5);
        settle();
        switchOver("M", "S");

        assertThat(settingsOfS()).isEqualTo(before);
        assertThat(payloads(westRegion, "S")).containsExactly("4", "5");
        assertThat(payloads(eastRegion, "M")).containsExactly("1", "2", "3", "4", "5");

        north.ok("STREAM.PROMOTE.M", PLANNED);
        copyHome();
        switchOver("M", "S");
        publish(west, 6, 6);
        settle();
        assertThat(settingsOfS()).isEqualTo(before);
        assertThat(payloads(eastRegion, "M")).containsExactly("1", "2", "3", "4", "5", "6");
    }

    @Test
    void theStandbysOtherSettingsStayAway() {
        west.stream("S", "'subjects':['s.>'],'allow_rollup_hdrs':true,'metadata':{'owner':'o'}");
        east.stream("M", """
                'mirror':{'name':'S'},'deny_delete':true,'deny_purge':true,'allow_direct':true,
                'republish':{'src':'s.>','dest':'out.>'},'metadata':{'penstock.failover':'true','role':'spare'}""");
        settle();
        JsonNode before = settingsOfS();
        switchOver("S", "M");
        switchOver("M", "S");
        assertThat(settingsOfS()).isEqualTo(before);
    }

    @Test
    void whatWasChangedOnTheLiveStreamStays() {
        mirrored("S", SHORT);
        north.ok("STREAM.PROMOTE.M", PLANNED);
        ObjectNode live = (ObjectNode) east.info("M").get("config");
        live.put("max_msgs", 500).put("duplicate_window", 7200 * SECOND).remove("metadata");
        east.ok("STREAM.UPDATE.M", live.toString());
        demote("S");
        switchOver("M", "S");

        JsonNode after = settingsOfS();
        assertThat(after.get("max_msgs").asLong()).isEqualTo(500);
        assertThat(after.get("max_bytes").asLong()).isEqualTo(1_000_000);
        assertThat(after.get("max_age").asLong())
                .as("an hour would be shorter than the new duplicate window")
                .isZero();
    }

    @Test
    void aStreamThatDiscardsNewMessagesLosesNoneToItsEarlierLimits() {
        mirrored("S", SHORT);
        switchOver("S", "M");
        ObjectNode live = (ObjectNode) east.info("M").get("config");
        live.put("discard", "new").remove("metadata");
        east.ok("STREAM.UPDATE.M", live.toString());
        publish(east, 1, 5);
        settle();
        switchOver("M", "S");
        assertThat(payloads(westRegion, "S")).containsExactly("1", "2", "3", "4", "5");
    }

    @Test
    void withoutAHandOverNoLimitRemovesTheLastCopyOfAMessage() {
        mirrored("S", SHORT);
        switchOver("S", "M");
        publish(east, 1, 5);
        settle();
        regions.cut(eastRegion);
        west.ok("STREAM.PROMOTE.S", "");
        assertThat(payloads(westRegion, "S")).containsExactly("1", "2", "3", "4", "5");
    }
}

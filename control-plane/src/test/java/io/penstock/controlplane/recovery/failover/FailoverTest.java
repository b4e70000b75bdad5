package io.penstock.controlplane.recovery.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.stream.LiveStreams;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailoverTest {
    private static JsonNode json(String text) throws JsonProcessingException {
        return new ObjectMapper().readTree(text.replace('\'', '"'));
    }

    private static StreamInfo at(long lastSeq) throws JsonProcessingException {
        return new StreamInfo(json("{'state':{'last_seq':" + lastSeq
                + "},'cluster':{'name':'east'},'mirror':{'lag':3,'active':2000000000}}"));
    }

    @Test
    void aMirrorGetsTheLimitsOfItsOriginButNotItsSubjects() throws JsonProcessingException {
        JsonNode origin = json("""
                {'config':{'name':'ORDERS','subjects':['o.>'],'max_bytes':9,'num_replicas':3,'discard':'new',
                 'metadata':{'a':'b'},'placement':{'tags':['az:a']}},'cluster':{'name':'east'}}""");

        assertThat(MirrorForm.of(new StreamInfo(origin), "west", null, false)).isEqualTo(json("""
                {'name':'ORDERS_WEST','max_bytes':9,'num_replicas':3,'discard':'new','mirror':{'name':'ORDERS'},
                 'placement':{'cluster':'west'}}"""));
        assertThatThrownBy(() -> MirrorForm.of(new StreamInfo(origin), "east", null, false))
                .hasMessageContaining("choose another region");
    }

    @Test
    void aFailoverMirrorOfAPromotedBucketKeepsItsMetadataButNotItsNames() throws JsonProcessingException {
        StreamInfo origin = new StreamInfo(json("""
                {'config':{'name':'KV_a_WEST','metadata':{'team':'red','_nats.ver':'2',
                 'penstock.promotion':'KV_a/1','penstock.former_names':'KV_a'}}}"""));

        assertThat(MirrorForm.of(origin, "east", null, true)).isEqualTo(json("""
                {'name':'KV_a_EAST','mirror':{'name':'KV_a_WEST'},'placement':{'cluster':'east'},
                 'metadata':{'team':'red','penstock.failover':'true','penstock.bucket_stream':'KV_a'}}"""));
        assertThatThrownBy(() -> MirrorForm.of(origin, "east", "a", true)).hasMessageContaining("needs KV_");
    }

    @Test
    void aNameIsServedByThePromotedMirrorAndNotByTheStreamThatHasIt() throws JsonProcessingException {
        StreamInfo promoted = new StreamInfo(json("{'config':{'name':'B','metadata':{'penstock.former_names':'A'}}}"));
        StreamInfo unaware = new StreamInfo(json("{'config':{'name':'A'}}"));
        StreamInfo superseded = new StreamInfo(json("{'config':{'name':'A'},'superseded_by':{}}"));
        StreamInfo wayBack = new StreamInfo(json("{'config':{'name':'A','mirror':{'name':'B'}}}"));

        assertThat(new LiveStreams(List.of(promoted, unaware)).serving("A")).contains(promoted);
        assertThat(new LiveStreams(List.of(superseded, wayBack)).serving("A")).isEmpty();
        assertThat(new LiveStreams(List.of(unaware)).serving("A")).contains(unaware);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'name':'KV_a'",
                "'name':'A','allow_msg_counter':true",
                "'name':'A','mirror':{'name':'B'}",
                "'name':'A','retention':'workqueue'",
                "'name':'A','retention':'interest'"
            })
    void whatAMirrorCannotStandInForIsRefused(String config) throws JsonProcessingException {
        JsonNode origin = json("{'config':{" + config + "}}");

        assertThatThrownBy(() -> MirrorForm.of(new StreamInfo(origin), "west", null, false))
                .hasMessageContaining("mirror");
    }

    @Test
    void theLagBehindAReachableOriginIsCountedFromBothEnds() throws JsonProcessingException {
        assertThat(Origin.reachable("O", at(10), at(10)).warning()).isNull();
        Origin behind = Origin.reachable("O", at(10), at(17));

        assertThat(behind.lag()).isEqualTo("7");
        assertThat(behind.afterPromotion(at(17), at(17)).warning()).isNull();
        assertThat(behind.afterPromotion(at(16), at(17)).warning()).startsWith("O keeps 1 message after sequence 16");
        StreamInfo bucket = new StreamInfo(
                json(
                        "{'config':{'name':'KV_b','metadata':{'penstock.skipped_sequences':'17-1000017'}},'state':{'last_seq':1000017}}"));
        assertThat(behind.afterPromotion(bucket, at(17)).lag()).isEqualTo("1");
    }

    @Test
    void anUnreachableOriginMayHoldMoreThanTheMirrorKnows() throws JsonProcessingException {
        Origin origin = Origin.unreachable("O", at(10));

        assertThat(origin.lag()).isEqualTo("3");
        assertThat(origin.lastContact()).isEqualTo("2s");
        assertThat(origin.warning()).contains("may hold acknowledged messages after sequence 10", "3 messages behind");
    }
}

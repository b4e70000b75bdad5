package io.penstock.controlplane.activity.sample;

import static io.penstock.controlplane.activity.sample.Infos.START;
import static io.penstock.controlplane.activity.sample.Infos.consumer;
import static io.penstock.controlplane.activity.sample.Infos.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.clients.broker.StreamInfo;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthTest {
    private static final String PEER = "{'name':'b','current':true}";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', nullValues = "-", textBlock = """
            {}                                                   | {}                                        | 0   | steady | -
            {'num_pending':9}                                    | {}                                        | 299 | steady | -
            {'num_pending':9}                                    | {}                                        | 300 | watch  | behind
            {'num_redelivered':2}                                | {}                                        | 1   | watch  | redelivering
            {'num_pending':50006}                                | {'stall_reason':'nobody_pulling'}         | 299 | watch  | nobody_pulling
            {'num_pending':50006}                                | {'stall_reason':'nobody_pulling'}         | 300 | fault  | nobody_pulling
            {'ack_floor':{'last_active':'2026-11-30T23:59:00Z'}} | {'stall_reason':'ack_window_full'}        | 900 | watch  | ack_window_full
            {'ack_floor':{'last_active':'2026-11-30T23:50:00Z'}} | {'stall_reason':'ack_window_full'}        | 900 | fault  | ack_window_full
            {}                                                   | {'stall_reason':'filter_matches_nothing'} | 0   | watch  | filter_matches_nothing
            {}                                                   | {'stall_reason':'dead_letter_refused'}    | 0   | fault  | dead_letter_refused
            {'num_pending':9}                                    | {'stall_reason':'paused'}                 | 900 | held   | paused
            {}                                                   | {'stall_reason':'something_new'}          | 0   | watch  | something_new
            {}                                                   | {'stall_reason':'archive_unavailable'}    | 0   | fault  | archive_unavailable
            {}                                                   | {'stall_reason':'rate_limited'}           | 900 | watch  | rate_limited
            {}                                                   | {'stall_reason':'keys_blocked'}           | 299 | watch  | keys_blocked
            {}                                                   | {'stall_reason':'keys_blocked'}           | 300 | fault  | keys_blocked
            {'num_redelivered':1,'num_ack_pending':99}           | {}                                        | 300 | watch  | behind
            {'num_redelivered':1,'num_ack_pending':100}          | {}                                        | 300 | fault  | behind
            {'num_ack_pending':100}                              | {}                                        | 300 | watch  | behind
            {'num_pending':9,'num_ack_pending':1}                | -                                         | 0   | steady | -
            {'num_pending':9,'config':{'deliver_subject':'d'}}   | -                                         | 0   | watch  | nobody_pulling
            {'num_pending':9,'config':{'deliver_subject':'d'},'push_bound':true} | -                         | 0   | steady | -
            {'paused':true}                                      | -                                         | 0   | held   | paused
            {'num_ack_pending':5,'config':{'max_ack_pending':5}} | -                                         | 0   | watch  | ack_window_full
            {'num_pending':9}                                    | -                                         | 0   | watch  | nobody_pulling
            {'config':{'inactive_threshold':300000000000,'durable_name':null}} | {'stall_reason':'nobody_pulling'}         | 120 | steady | -
            {'num_pending':9,'num_waiting':1}                    | -                                         | 0   | steady | -
            """)
    void judgesAConsumer(String info, String status, long lag, String state, String reason) {
        Health health = ConsumerHealth.of(consumer("c", info, status, lag), START);
        assertThat(health.state().code()).isEqualTo(state);
        assertThat(health.reason()).isEqualTo(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', nullValues = "-", textBlock = """
            {}                                                                                           | steady | -
            {'config':{'sealed':true}}                                                                   | held   | sealed
            {'superseded_by':{'stream':'T'}}                                                             | held   | superseded
            {'conflicts':[{'kind':'name'}]}                                                              | fault  | conflict
            {'config':{'discard':'old','max_msgs':10},'state':{'messages':10}}                           | steady | -
            {'config':{'discard':'new','max_msgs':100},'state':{'messages':79}}                          | steady | -
            {'config':{'discard':'new','max_bytes':100},'state':{'bytes':80}}                            | watch  | nearly_full
            {'config':{'discard':'new','max_msgs':10},'state':{'messages':10}}                           | fault  | full
            {'config':{'num_replicas':1},'cluster':{'leader':'a'}}                                       | steady | -
            {'config':{'num_replicas':3},'cluster':{'leader':'a','replicas':[PEER,PEER]}}                | steady | -
            {'config':{'num_replicas':3},'cluster':{'leader':'a','replicas':[PEER,{'lag':9}]}}           | watch  | no_spare_replica
            {'config':{'num_replicas':3},'cluster':{'leader':'a','replicas':[{'offline':true}]}}         | fault  | no_quorum
            {'config':{'num_replicas':3},'cluster':{'replicas':[PEER,PEER]}}                             | fault  | no_quorum
            {'config':{'num_replicas':3},'cluster':{'leader':'a','desired':{'origin':{'replicas':1}}}}   | steady | -
            """)
    void judgesAStream(String info, String state, String reason) {
        Health health = summary(stream("S", info.replace("PEER", PEER))).health();
        assertThat(health.state().code()).isEqualTo(state);
        assertThat(health.reason()).isEqualTo(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'num_ack_pending':20}   | {'stall_reason':'ack_window_full'}          | 0   | Its workers have taken 20 messages and acknowledged none
            {'num_ack_pending':1}    | {}                                          | 300 | Its workers have taken 1 message and acknowledged none
            {'num_ack_pending':1}    | {}                                          | 299 | Works
            {'num_ack_pending':20}   | {'stall_reason':'ack_window_full','naks':1} | 0   | Delivery waits for acks: 20 messages unacknowledged, which is the limit
            {'num_ack_pending':20}   | {'acks':1}                                  | 300 | More than 5 min behind
            {'num_ack_pending':20,'ack_floor':{'last_active':'2026-11-30T23:00:00Z'}} | {} | 300 | More than 5 min behind
            {'ack_floor':{'last_active':'2026-11-30T23:59:51Z'}} | {'stall_reason':'nobody_pulling'} | 0   | Works
            {'ack_floor':{'last_active':'2026-11-30T23:59:51Z'}} | {'stall_reason':'nobody_pulling'} | 300 | More than 5 min behind
            {'ack_floor':{'last_active':'2026-11-30T23:59:50Z'}} | {'stall_reason':'nobody_pulling'} | 0   | Nobody is pulling
            """)
    void saysWhatTheWorkersDo(String info, String status, long lag, String message) {
        assertThat(ConsumerHealth.of(consumer("c", info, status, lag), START).message())
                .isEqualTo(message);
    }

    @Test
    void aStreamIsAsBadAsItsWorstConsumer() {
        ConsumerSample stuck = consumer("stuck", "{'num_pending':7}", "{'stall_reason':'nobody_pulling'}", 600);
        ConsumerSample paused = consumer("paused", "{}", "{'stall_reason':'paused'}", 0);

        StreamSummary troubled = summary(stream("S", "{}", stuck, paused));

        assertThat(troubled.health()).isEqualTo(new Health(Health.State.FAULT, "consumers", "A consumer needs a look"));
        assertThat(troubled.problems()).isEmpty();
        assertThat(troubled.lagMessages()).isEqualTo("7");
        assertThat(troubled.lagSeconds()).isEqualTo(600);
        assertThat(summary(stream("S", "{}", paused)).health()).isEqualTo(Health.STEADY);
    }

    @Test
    void aStalledMirrorIsAFault() {
        StreamSample mirror = new StreamSample(
                new StreamInfo(Infos.streamInfo("S", "{}")),
                Infos.json("{'mirror':{'state':'stalled'}}"),
                List.of(),
                true);
        assertThat(summary(mirror).health().message()).isEqualTo("Mirror is stalled");
    }

    private static StreamSummary summary(StreamSample stream) {
        return Snapshots.between(Infos.sample(START, List.of(), stream), Optional.empty())
                .streams()
                .getFirst();
    }
}

package io.penstock.controlplane.clients.broker;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.support.web.ApiJson;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The broker's documents in the API's form. */
class ViewsTest {
    private static final String TIME = "'2030-01-01T00:00:00Z'";
    private static final String SHOWN_TIME = "'" + ApiJson.format(Instant.parse("2030-01-01T00:00:00Z")) + "'";

    @Test
    void aStreamShowsItsFailoverConflictsAndArchive() {
        ObjectNode shown = Views.stream("acct", new StreamInfo(json("""
                ts:'2030-01-01T00:00:01.500Z',config:{name:'M',metadata:{'penstock.former_names':'A B'}},
                state:{messages:1,bytes:9,local_bytes:2,archived_bytes:7,first_seq:3,last_seq:4,first_ts:%1$s,
                       last_ts:'0001-01-01T00:00:00Z',num_subjects:5,num_deleted:6,consumer_count:8},
                conflicts:[{kind:'name',region:'east'}],superseded_by:{stream:'N'},
                failover:{consumers:2,copied_at:%1$s,takes_cuts:true,error:'slow',failed:['c']},
                cluster:{name:'west',leader:'n1',replicas:[{name:'n2',offline:true,active:2000000000,lag:3,snapshot_percent:40}]}
                """.formatted(TIME))), true);

        assertShows(shown, """
                account_id:'acct',region:'west',former_names:['A','B'],deletion_protection:true,
                conflicts:[{kind:'name',region:'east'}],superseded_by:{stream:'N'},
                state:{messages:'1',bytes:9,local_bytes:2,archived_bytes:7,first_seq:'3',last_seq:'4',first_time:%1$s,
                       last_time:null,num_subjects:5,num_deleted:6,consumer_count:8},
                failover:{consumers:2,copied_at:%1$s,age_seconds:1.5,exact:true,error:'slow',failed:['c']},
                cluster:{name:'west',leader:'n1',raft_group:null,
                         replicas:[{name:'n2',current:false,offline:true,active:'2s',lag:'3',snapshot_percent:40}]}""");
        assertThat(shown.has("metadata")).isFalse();
    }

    @Test
    void aConsumerShowsItsPositionPauseAndGroups() {
        ObjectNode shown = Views.consumer("acct", new ConsumerInfo(json("""
                name:'C',stream_name:'S',config:{deliver_subject:'d'},delivered:{consumer_seq:1,stream_seq:2,last_active:%1$s},
                ack_floor:{consumer_seq:3,stream_seq:4},num_pending:5,num_ack_pending:6,num_redelivered:7,num_waiting:8,
                paused:true,pause_remaining:9000000000,push_bound:true,standby:true,
                priority_groups:[{group:'g',pinned_client_id:'p',pinned_ts:%1$s}]""".formatted(TIME))));

        assertShows(shown, """
                name:'C',stream_name:'S',type:'push',delivered:{consumer_seq:'1',stream_seq:'2',last_active:%1$s},
                ack_floor:{consumer_seq:'3',stream_seq:'4',last_active:null},num_pending:'5',num_ack_pending:6,
                num_redelivered:7,num_waiting:8,paused:true,pause_remaining:'9s',push_bound:true,standby:true,
                priority_groups_state:[{group:'g',pinned_client_id:'p',pinned_at:%1$s}]""");
    }

    @Test
    void aStreamsStatusShowsItsSchedulesAndWhatItCopies() {
        assertShows(StatusViews.stream(json("""
                discarded:1,refused_without_reply:2,schedules:{count:3,failed:4,error:'no target',next:%s},
                sources:[{name:'A',filter_subject:'a.>',state:'stalled',stall_reason:'full',lag:5,lag_time:6000000000,
                          last_sequence:7,external:{api:'X'},error:{description:'denied'}}],mirror:{name:'B'}""".formatted(TIME))), """
                discarded:'1',refused_without_reply:'2',schedules:{count:'3',failed:'4',error:'no target',next_at:%s},
                sources:[{name:'A',filter_subject:'a.>',state:'stalled',stall_reason:'full',lag:'5',lag_time:'6s',
                          last_seq:'7',external:{api:'X'},error:'denied'}],
                mirror:{name:'B',filter_subject:null,state:null,stall_reason:null,lag:'0',lag_time:'0s',last_seq:'0',
                        external:null,error:null}""");
    }

    @Test
    void aConsumersStatusShowsItsDeadLettersRedriveAndPendingMessages() {
        assertShows(StatusViews.consumer(json("""
                acks:1,naks:2,terms:3,redeliveries:4,stall_reason:'paused',stall_detail:'',keys:[{key:'',waiting:1,running:2,retrying:3}],
                ack_latency:{count:5,p50:1000000,p99:2000000,max:3000000},dead_letters:{stored:6,removed:7,waiting:8,error:'full'},
                redrive:{state:'running',total:9,done:10,skipped:11,rate:12,subject:'s',started_at:%s}""".formatted(TIME))), """
                acks:'1',naks:'2',terms:'3',redeliveries:'4',stall_reason:'paused',stall_detail:null,keys:[{key:'',waiting:1,running:2,retrying:3}],
                ack_latency:{count:'5',p50:'1ms',p99:'2ms',max:'3ms'},dead_letters:{stored:'6',removed:'7',waiting:8,error:'full'},
                redrive:{state:'running',total:'9',done:'10',skipped:'11',rate:12,subject:'s',error:null,started_at:%s}""");
        assertShows(
                StatusViews.pending(
                        json("stream_seq:1,consumer_seq:2,deliveries:3,subject:'s',state:'held',delivered_at:" + TIME)),
                "stream_seq:'1',consumer_seq:'2',deliveries:3,subject:'s',state:'held',delivered_at:%s");
    }

    @Test
    void aStreamCountsAsMadeByACallDespiteFiveSecondsOfSkew() {
        JsonNode created = json("at:" + TIME).get("at");
        assertThat(Views.madeSince(created, Optional.of(Instant.parse("2030-01-01T00:00:05Z"))))
                .isTrue();
        assertThat(Views.madeSince(created, Optional.of(Instant.parse("2030-01-01T00:00:05.001Z"))))
                .isFalse();
    }

    @Test
    void workerSettingsAreDurationsInTheMetadata() {
        JsonNode stored = json("metadata:{'penstock.hold':'2s','penstock.nak_delay':'1s 3s'}");
        JsonNode fields = json("hold:2000000000,nak_delay:[1000000000,3000000000]");
        JsonNode unreadable = json("metadata:{'penstock.hold':'soon'}");

        assertThat(ConsumerMetadata.asMetadata(fields)).isEqualTo(stored);
        assertThat(ConsumerMetadata.asFields(stored)).hasToString(fields.toString());
        assertThat(ConsumerMetadata.asFields(unreadable)).isEqualTo(unreadable);
        assertThat(ConsumerMetadata.asMetadata(json("hold:0,nak_delay:[]"))).isEmpty();
        JsonNode fair = json("key_token:2,key_limit:3,rate:'600 / min'");
        assertThat(ConsumerMetadata.asMetadata(fair))
                .isEqualTo(json(
                        "metadata:{'penstock.key_token':'2','penstock.key_limit':'3','penstock.rate':'600 / min'}"));
        assertThat(ConsumerMetadata.asFields(ConsumerMetadata.asMetadata(fair))).hasToString(fair.toString());
        JsonNode older = json("metadata:{'penstock.key_limit':'3','penstock.rate':'gold'}");
        assertThat(ConsumerMetadata.asFields(older)).isEqualTo(older);
        assertThat(refusal(() -> ConsumerMetadata.asMetadata(json("rate:'50'"))))
                .isEqualTo("rate");
        assertThat(refusal(() -> ConsumerMetadata.asMetadata(json("hold:-1")))).isEqualTo("hold");
        assertThat(refusal(() -> ConsumerMetadata.asMetadata(json("nak_delay:[-1]"))))
                .isEqualTo("nak_delay");
    }

    /** Takes the fields to compare, with a placeholder for the time. */
    private static void assertShows(JsonNode shown, String fields) {
        JsonNode read = json("all:" + shown).get("all");
        json(fields.replaceAll("%(1\\$)?s", SHOWN_TIME))
                .forEachEntry(
                        (field, value) -> assertThat(read.get(field)).as(field).isEqualTo(value));
    }
}

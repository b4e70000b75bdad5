package io.penstock.controlplane.delivery.connector;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(QuickProfile.class)
class ConnectorStreamsTest extends TenantWithBroker {
    private static final String KAFKA =
            "name:'c',stream:'S',paused:true,kafka:{bootstrap_servers:['kafka.test'],topic:'t'},";
    private static final String OUT = KAFKA + "type:'kafka_out'";
    private static final String TRY = "/connectors?dry_run=true";

    @BeforeEach
    void makeAStream() {
        ok(post("/streams", "name:'S',subjects:['s.>']"));
    }

    @Test
    void aStreamMustBeAbleToTakeOrGiveWhatTheConnectorCopies() {
        String in = KAFKA + "type:'kafka_in',subject_prefix:'s.in'";
        ok(post(TRY, in));
        for (String unfit : List.of(
                "sealed:true", "no_ack:true", "allow_msg_counter:true", "storage:'memory'", "mirror:{name:'O'}")) {
            configure("S", unfit);
            assertThat(refused(post(TRY, in))).as(unfit).isEqualTo("stream");
            broker.config(account, "S").remove(unfit.substring(0, unfit.indexOf(':')));
        }

        configure("S", "retention:'workqueue'");
        assertThat(refused(post(TRY, OUT + ",start:'new'"))).isEqualTo("start");
        ok(post(TRY, OUT + ",start:'all',filter_subjects:['*.a']"));
        IntFunction<String> filters = count -> IntStream.range(0, count)
                .mapToObj(i -> "'*.a" + i + "'")
                .collect(Collectors.joining(",", OUT + ",start:'all',filter_subjects:[", "]"));
        ok(post(TRY, filters.apply(256)));
        assertThat(refused(post(TRY, filters.apply(257)))).isEqualTo("filter_subjects");
        String former = OUT + ",start:'all',filter_subjects:['former']";
        assertThat(refused(post(TRY, former))).isEqualTo("filter_subjects");
        broker.report(account, "S", "total:1");
        ok(post(TRY, former));
        broker.report(account, "S", "");
        configure("S", "sources:[{name:'O'}]");
        ok(post(TRY, former));
    }

    @Test
    void theConsumerFollowsChangesAndAResetKeepsAnInterestStreamsMessages() {
        configure("S", "retention:'interest'");
        ok(post("/streams", "name:'DEAD'"));
        String id = ok(post("/connectors", OUT + ",start:'all',filter_subjects:['s.a']"))
                .text("id");
        String create = "CONSUMER.CREATE.S.connector-" + id;

        assertThat(delete("/streams/S/consumers/connector-" + id).code()).isEqualTo("state_conflict");
        ok(patch("/connectors/" + id + "?dry_run=true", "filter_subjects:['s.b']"));
        assertThat(answers.requests(create)).hasSize(1);
        ok(patch("/connectors/" + id, "filter_subjects:['s.b'],dead_letter_subject:'DEAD'"));
        assertHas(
                answers.bodies(create).getLast(),
                "action:'update',config:{filter_subjects:['s.b'],max_ack_pending:8000,metadata:{'penstock.dead_letter_subject':'DEAD'}}");
        ok(patch("/connectors/" + id, "filter_subjects:[]"));
        assertThat(answers.bodies(create).getLast().path("config").has("filter_subjects"))
                .isFalse();

        answers.on(create + "-reset", error(400, 10026, "maximum consumers limit reached"));
        assertThat(refused(post("/connectors/" + id + "/actions/reset", ""))).isEqualTo("broker_rejected");
        assertThat(bean(JetStream.class).consumers(account, "S")).hasSize(1);
        answers.forget(create + "-reset");
        answers.on(
                create,
                request -> request.payload().contains("max_ack_pending") ? error(400, 10121, "too many") : null);
        ok(post("/connectors/" + id + "/actions/reset", ""));
        String delete = create.replace("CREATE", "DELETE");
        assertThat(answers.subjects().stream().map(subject -> subject.replace("$JS.API.", "")))
                .containsSubsequence(create + "-reset", delete, create, create, delete + "-reset");
        assertThat(bean(JetStream.class).consumers(account, "S"))
                .extracting(ConsumerInfo::name)
                .containsExactly("connector-" + id);
    }
}

package io.penstock.controlplane.delivery.deadletter;

import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.region.TwoRegions;
import io.penstock.controlplane.delivery.consumer.Consumers;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamSetup;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.penstock.support.problem.ErrorCode;
import io.quarkus.test.junit.QuarkusMock;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(QuickProfile.class)
class DeadLetterActionsTest extends TenantWithBroker {
    private static final String SET_UP = "/streams/S/consumers/C/actions/set-up-dead-letters";
    private static final String REDRIVE = "/streams/S/consumers/C/actions/redrive";

    @BeforeEach
    void makeAConsumer() {
        ok(post("/streams", "name:'S',subjects:['s']"));
        ok(post("/streams/S/consumers", "name:'C'"));
    }

    @Test
    void deadLettersGoIntoNoForeignStreamUnaskedAndARedriveGetsItsOptions() {
        ok(post("/streams", "name:'DEAD_LETTERS',subjects:['taken']"));
        assertThat(post(SET_UP, "").text("detail")).contains("made for something else");
        assertThat(post(SET_UP, "subject:'taken',dead_letter_stream:'OTHER'").text("detail"))
                .contains("belongs to the stream");
        assertThat(refused(post(SET_UP, "dead_letter_stream:'a.b'"))).isEqualTo("dead_letter_stream");
        assertThat(ok(post(SET_UP, "dead_letter_stream:'DEAD_LETTERS',max_deliver:7"))
                        .text("consumer.max_deliver"))
                .isEqualTo("7");
        assertThat(info("DEAD_LETTERS").subjects()).containsExactly("taken", "dead.S.C");

        String request = "sequences:[3,5],rate:9,subject:'again'";
        String form = request.replace("[3,5]", "['3','5']");
        ok(post(REDRIVE, form));
        answers.on("CONSUMER.REDRIVE.S.C", "matched:1,bytes:20,skipped:1,complete:true");
        Answer counted = post(REDRIVE + "?dry_run=true", form);
        assertHas(counted.body(), "affected:{messages:'1',bytes:20}");
        assertThat(counted.body().path("warnings")).singleElement().asString().contains("1 of the sequences");
        assertThat(answers.bodies("CONSUMER.REDRIVE.S.C"))
                .containsExactly(json(request), json(request + ",dry_run:true"));
        assertThat(refused(post(REDRIVE, "all:true,subject:'a.*'"))).isEqualTo("subject");
    }

    @Test
    void deadLettersStayInTheRegionOfTheirStream() {
        QuarkusMock.installMockForType(
                new DeadLetterSetups(
                        bean(DeadLetterPlaces.class),
                        bean(Consumers.class),
                        bean(StreamAccess.class),
                        bean(StreamSetup.class),
                        bean(JetStream.class),
                        bean(AccountAccess.class),
                        TwoRegions.REGIONS),
                DeadLetterSetups.class);
        assertThat(post(SET_UP + "?dry_run=true", "").text("dead_letter_stream"))
                .isEqualTo("DEAD_LETTERS");
        answers.fail("STREAM.INFO.DEAD_LETTERS", ErrorCode.UNAVAILABLE);
        assertThat(post(SET_UP + "?dry_run=true", "").text("dead_letter_stream"))
                .isEqualTo("DEAD_LETTERS_DEFAULT");

        broker.nodes(3);
        try {
            configure("S", "num_replicas:3");
            broker.report(account, "S", "cluster:{name:'west'}");
            ok(post(SET_UP, "max_bytes:5000"));
        } finally {
            broker.nodes(1);
        }
        assertHas(
                broker.config(account, "DEAD_LETTERS_WEST"),
                "placement:{cluster:'west'},num_replicas:3,max_bytes:5000,discard:'new'");
    }
}

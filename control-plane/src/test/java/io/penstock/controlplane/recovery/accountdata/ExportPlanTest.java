package io.penstock.controlplane.recovery.accountdata;

import static io.penstock.controlplane.recovery.accountdata.TestingStreams.account;
import static io.penstock.controlplane.recovery.accountdata.TestingStreams.info;
import static io.penstock.controlplane.recovery.accountdata.TestingStreams.json;
import static io.penstock.controlplane.recovery.accountdata.TestingStreams.stream;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.recovery.accountdata.AccountDataResource.OmittedStream;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.controlplane.streams.stream.StreamAccess.Inventory;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExportPlanTest {
    private static final Selection ALL = Selection.of(null, null);
    private static final Found STANDBY = stream("name:'A_us',mirror:{name:'A'},metadata:{'penstock.failover':'true'}");

    @Test
    void aPromotedStreamGoesByItsFirstNameWithoutItsOtherCopies() {
        Found promoted = stream("name:'A_eu',metadata:{'penstock.former_names':'A','penstock.promotion':'A/1',x:'y'}");
        Found superseded = info("state:{},config:{name:'A'},superseded_by:{stream:'A_eu'}");
        Found reader = stream("name:'B',sources:[{name:'A_eu'}]");

        ExportPlan plan = new ExportPlan(account(reader, superseded, STANDBY, promoted), ALL);

        assertThat(plan.entries())
                .containsExactly(new Manifest.Entry("A", "A", true), new Manifest.Entry("B", "B", false));
        assertThat(plan.leftOut()).extracting(OmittedStream::name).containsExactly("A", "A_us");
        assertThat(plan.config(plan.parts().getFirst(), promoted)).isEqualTo(json("name:'A',metadata:{x:'y'}"));
        assertThat(plan.config(plan.parts().getLast(), reader)
                        .at("/sources/0/name")
                        .asText())
                .isEqualTo("A");
    }

    @Test
    void theLastCopyOfAStreamIsExported() {
        Found superseded = info("state:{},config:{name:'B'},superseded_by:{stream:'B_eu',missing:true}");

        assertThat(new ExportPlan(account(STANDBY, superseded), ALL).entries())
                .extracting(Manifest.Entry::name)
                .containsExactly("A_us", "B");
    }

    @Test
    void aStreamThatFailsOverBeforeItsTurnFailsTheExport() {
        ExportPlan plan = new ExportPlan(account(stream("name:'A'"), STANDBY), ALL);
        Found superseded = info("state:{},config:{name:'A'},superseded_by:{stream:'A_us'}");

        assertThatThrownBy(() -> plan.config(plan.parts().getFirst(), superseded))
                .hasMessageContaining("failed over");
    }

    @Test
    void foldersDifferOnEveryFileSystem() {
        Inventory names = account(stream("name:'A:'"), stream("name:'A_'"), stream("name:'a_'"));

        assertThat(new ExportPlan(names, ALL).entries())
                .extracting(Manifest.Entry::folder)
                .containsExactly("A_", "A_.1", "a_.2");
    }

    @Test
    void aStreamThatDoesNotAnswerMustBeLeftOutByName() {
        List<Found> living = List.of(stream("name:'A'"), info("config:{name:'LEADERLESS'}"));
        Inventory partly = new Inventory(living, List.of(), List.of("LOST"), List.of());
        Inventory regionAway = new Inventory(living.subList(0, 1), List.of(), List.of(), List.of("eu"));

        assertThatThrownBy(() -> new ExportPlan(partly, ALL)).hasMessageContaining("LOST does not answer");
        assertThatThrownBy(() -> new ExportPlan(partly, Selection.of(null, "LOST")))
                .hasMessageContaining("LEADERLESS does not answer");
        assertThatThrownBy(() -> new ExportPlan(regionAway, ALL)).hasMessageContaining("eu");
        assertThat(new ExportPlan(partly, Selection.of("", " LOST, LEAD*")).entries())
                .hasSize(1);
        assertThat(new ExportPlan(regionAway, Selection.of("A", null)).entries())
                .hasSize(1);
    }

    @Test
    void aNameThatMatchesNothingIsRefused() {
        assertThatThrownBy(() -> new ExportPlan(account(stream("name:'KV_a'")), Selection.of("KV_*,a", null)))
                .hasMessageContaining("no stream matches a");
    }
}

package io.penstock.controlplane.recovery.accountdata;

import static io.penstock.controlplane.recovery.accountdata.TestingStreams.account;
import static io.penstock.controlplane.recovery.accountdata.TestingStreams.json;
import static io.penstock.controlplane.recovery.accountdata.TestingStreams.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.recovery.accountdata.ImportRules.Step;
import io.penstock.controlplane.recovery.accountdata.ImportRules.Target;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImportRulesTest {
    private static final Manifest.Entry A = new Manifest.Entry("A", "A", false);
    private static final Manifest FILE = new Manifest("acct_a", "1", List.of(A));
    private static final String MARK = "'penstock.restored_from':'acct_a/1'";

    private static ExportReader.Stream exported(String config) {
        return new ExportReader.Stream(A, json(config), 5);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            acct_b | name:'OTHER'                                                       | Restore
            acct_b | name:'A'                                                           | Skip
            acct_b | name:'A',metadata:{'penstock.restored_from':'acct_a/1'}            | Done
            acct_b | name:'A',metadata:{'penstock.restored_from':'acct_a/0'}            | Skip
            acct_b | name:'A_eu',metadata:{'penstock.former_names':'A'}                 | Skip
            acct_b | name:'ORIGIN'                                                      | Skip
            acct_b | name:'ORIGIN',metadata:{'penstock.restored_from':'acct_a/0'}       | Restore
            acct_a | name:'ORIGIN'                                                      | Restore
            acct_a | name:'ORIGIN',retention:'workqueue'                                | Skip
            """)
    void aStreamNeitherReplacesNorDrainsAnother(String account, String present, String step) {
        ImportRules rules = new ImportRules(FILE, new Target(account, List.of(), 3, null), account(stream(present)));

        assertThat(rules.decide(exported("sources:[{name:'ORIGIN'}]"))
                        .getClass()
                        .getSimpleName())
                .isEqualTo(step);
    }

    @Test
    void regionAndReplicasFollowTheAccountAndTheNotesSaySo() {
        ImportRules rules = new ImportRules(FILE, new Target("acct_b", List.of("eu", "us"), 3, null), account());
        ExportReader.Stream far = exported("num_replicas:5,placement:{cluster:'ap'},mirror:{name:'ORIGIN'}");

        assertThat(rules.decide(far))
                .isEqualTo(new Step.Restore(
                        json("name:'A',num_replicas:3,placement:{},mirror:{name:'ORIGIN'},metadata:{" + MARK + "}"),
                        "eu"));
        assertThat(rules.notes(far, stream("num_replicas:3").info()))
                .containsExactly(
                        "Its number of replicas is 3, and was 5.",
                        "It is in eu, because the account is not open in ap.",
                        "It has 0 of 5 exported messages. Its maximum age or their TTL may have removed the others.",
                        "It waits for its origin ORIGIN, which the file lacks.");
        assertThat(((Step.Restore) rules.decide(exported("placement:{cluster:'us'}"))).region())
                .isEqualTo("us");
    }

    @Test
    void anImportedStreamShowsClientsTheReplicasThatTheyDeclared() {
        ImportRules rules = new ImportRules(FILE, new Target("acct_b", List.of(), 3, null), account());
        String shown = "num_replicas:3,metadata:{'_nats.replicas.shown':'1',";

        assertThat(rules.decide(exported(shown + "'_nats.ver':'2'}")))
                .isEqualTo(new Step.Restore(json("name:'A'," + shown + MARK + "}"), null));
    }

    @Test
    void anEditedFileCannotClaimAnotherNameOrAPromotion() {
        ImportRules rules = new ImportRules(FILE, new Target("acct_b", List.of(), 3, 1), account());
        ExportReader.Stream edited = exported("name:'B',num_replicas:3,metadata:{'penstock.promotion':'B/9',"
                + "'penstock.former_names':'B','penstock.deleted':'true'}");

        assertThat(rules.decide(edited))
                .isEqualTo(new Step.Restore(
                        json("name:'A',num_replicas:1,metadata:{'penstock.single_replica':'true'," + MARK + "}"),
                        null));
    }
}

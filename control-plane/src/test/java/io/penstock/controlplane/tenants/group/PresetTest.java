package io.penstock.controlplane.tenants.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.controlplane.tenants.group.Preset.Kind;
import io.penstock.controlplane.tenants.group.ScopeTemplate.SubjectPermission;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.problem.ProblemException.InvalidParameter;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PresetTest {
    private static final Preset LISTEN = new Preset(Kind.SUBSCRIBE, List.of("prices.>"), null, null, null);

    @Test
    void aPresetClosesTheSideThatItDoesNotNeed() {
        ScopeTemplate listener = template(LISTEN).compiled();
        assertThat(listener.publish().allow()).containsExactly("$SYS.REQ.USER.INFO");
        assertThat(listener.subscribe().allow()).containsExactly("prices.>");
        ScopeTemplate writer = template(new Preset(Kind.PUBLISH, List.of("orders.>"), null, null, null))
                .compiled();
        assertThat(writer.subscribe().allow()).containsExactly("_INBOX.>", "_INBOX.$OWN");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            prices.>, prices.>, true
            >,        prices.>, true
            prices.>, *.events, true
            prices.>, _INBOX.x, true
            _INBOX.>, prices.>, false
            prices.>, _INBOX.>, false
            prices.>, >,        false
            """)
    void allInboxesAreOpenOnlyIfTheTenantWroteSo(String ofPreset, String ofList, boolean marked) {
        List<Preset> presets = List.of(
                new Preset(Kind.PUBLISH, List.of("clicks.>"), null, null, null),
                new Preset(Kind.SUBSCRIBE, List.of(ofPreset), null, null, null));
        SubjectPermission listed = new SubjectPermission(List.of(ofList), null);
        ScopeTemplate template =
                new ScopeTemplate(null, listed, null, null, null, null, null, null, null, presets, null);
        assertThat(template.compiled().subscribe().allow().contains("_INBOX.$OWN"))
                .isEqualTo(marked);
    }

    @Test
    void aWildcardIncludesJetStreamOnlyInAnAllowList() {
        List<Preset> all = List.of(new Preset(Kind.PUBLISH, List.of(">"), null, null, null));
        assertThat(template(all.getFirst()).compiled().publish().allow()).contains("$JS.$NAMED");
        SubjectPermission listed = new SubjectPermission(List.of(">"), null);
        ScopeTemplate written = new ScopeTemplate(listed, null, null, null, null, null, null, null, null, all, null);
        assertThat(written.compiled().publish().allow()).doesNotContain("$JS.$NAMED");
    }

    @Test
    void onlyEndUsersAreKeptToTheirOwnConsumers() {
        Preset consume = new Preset(Kind.CONSUME, null, "S", null, null);
        Preset mine = new Preset(Kind.SUBSCRIBE, List.of("u.{{name()}}.{{account-name()}}"), null, null, null);
        String mark = "$JS.API.CONSUMER.CREATE.S.$OWN";
        assertThat(marks(template(consume, LISTEN))).isEmpty();
        assertThat(marks(template(consume, mine))).containsExactly(mark, mark + ".0.{{name()}}");
        ScopeTemplate withInbox = template(consume, mine, new Preset(Kind.INBOX, null, null, null, null));
        assertThat(marks(withInbox)).containsExactly(mark, mark + ".0.{{tag(id)}}");
        assertThat(mayPublish(withInbox, "$JS.API.CONSUMER.LIST.S")).isFalse();
    }

    @Test
    void aServiceWithAPrivateInboxKeepsTheWholeStream() {
        Preset consume = new Preset(Kind.CONSUME, null, "S", null, null);
        Preset inbox = new Preset(Kind.INBOX, null, null, null, null);
        assertThat(marks(template(consume, inbox, new Preset(Kind.RESPOND, List.of("svc.>"), null, null, null))))
                .isEmpty();
        assertThat(List.of(
                        LISTEN,
                        new Preset(Kind.PUBLISH, List.of("u.{{tag(id)}}"), null, null, null),
                        new Preset(Kind.RESPOND, List.of("u.{{tag(id)}}"), null, null, null),
                        new Preset(Kind.READ_KV, null, null, null, "u-{{tag(id)}}")))
                .noneMatch(ofEndUsers ->
                        marks(template(consume, inbox, ofEndUsers)).isEmpty());
    }

    @Test
    void usersListOnlyTheirOwnStreamsUnlessTheTenantAllowsMore() {
        Preset bucket = new Preset(Kind.READ_KV, null, null, null, "user-{{tag(id)}}");
        String mark = "$JS.API.STREAM.NAMES.$OWN";
        assertThat(template(bucket).compiled().publish().allow()).contains(mark);
        assertThat(template(LISTEN).compiled().publish().allow()).doesNotContain(mark);
        for (String entry : List.of("$JS.API.STREAM.NAMES", "$JS.API.STREAM.LIST", ">")) {
            SubjectPermission written = new SubjectPermission(List.of(entry), null);
            ScopeTemplate wider =
                    new ScopeTemplate(written, null, null, null, null, null, null, null, null, List.of(bucket), null);
            assertThat(wider.compiled().publish().allow()).doesNotContain(mark);
        }
    }

    @Test
    void onlyWhoReadsTheWholeStreamListsAllItsSubjects() {
        Preset any = new Preset(Kind.CONSUME, null, "KV_b", null, null);
        Preset named = new Preset(Kind.CONSUME, null, "KV_b", "c", null);
        Preset mine = new Preset(Kind.SUBSCRIBE, List.of("u.{{name()}}"), null, null, null);
        SubjectPermission info = new SubjectPermission(List.of("$JS.API.STREAM.INFO.*"), null);
        String mark = "$JS.API.STREAM.INFO.KV_b.$OWN";
        assertThat(List.of(template(named), template(any, mine)))
                .allMatch(template -> template.compiled().publish().allow().contains(mark));
        assertThat(List.of(
                        template(named, any),
                        template(named, new Preset(Kind.READ_KV, null, null, null, "b")),
                        new ScopeTemplate(info, null, null, null, null, null, null, null, null, List.of(named), null)))
                .noneMatch(template -> template.compiled().publish().allow().contains(mark));
    }

    private static List<String> marks(ScopeTemplate template) {
        return template.compiled(Optional.of("hub")).publish().allow().stream()
                .filter(subject -> subject.contains(".CREATE.") && subject.contains("$OWN"))
                .toList();
    }

    @Test
    void aConsumerMayBeAcknowledgedInBothFormsAndNoOtherMay() {
        ScopeTemplate worker = template(new Preset(Kind.CONSUME, null, "ORDERS", "billing", null));
        assertThat(List.of("$JS.ACK.ORDERS.billing.1.2.3.4.5", "$JS.ACK.hub.HASH.ORDERS.billing.1.2.3.4.5"))
                .allMatch(subject -> mayPublish(worker, subject));
        assertThat(List.of(
                        "$JS.ACK.ORDERS.audit.1.2.3.4.5",
                        "$JS.API.CONSUMER.MSG.NEXT.ORDERS.audit",
                        "$JS.API.CONSUMER.DELETE.ORDERS.billing",
                        "$JS.API.STREAM.PURGE.ORDERS"))
                .noneMatch(subject -> mayPublish(worker, subject));
    }

    @Test
    void aServiceCanBeDiscoveredAndAConsumerFindsItsStream() {
        ScopeTemplate service = template(new Preset(Kind.RESPOND, List.of("svc.>"), null, null, null));
        assertThat(service.compiled().subscribe().allow()).containsExactly("svc.>", "$SRV.>");
        assertThat(mayPublish(template(new Preset(Kind.CONSUME, null, "S", "w", null)), "$JS.API.STREAM.NAMES"))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            $JS.API.DIRECT.GET.KV_b.$KV.b.k   | [READ_KV, WRITE_KV]
            $JS.API.STREAM.MSG.GET.KV_b       | [READ_KV, WRITE_KV]
            $JS.API.CONSUMER.CREATE.KV_b.c    | [READ_KV, WRITE_KV]
            $JS.API.CONSUMER.LIST.KV_b        | []
            $KV.b.k                           | [WRITE_KV]
            $JS.API.STREAM.PURGE.KV_b         | []
            $JS.API.DIRECT.GET.OBJ_b          | [READ_OBJECTS, WRITE_OBJECTS]
            $JS.API.CONSUMER.CREATE.OBJ_b     | [READ_OBJECTS, WRITE_OBJECTS]
            $JS.API.CONSUMER.MSG.NEXT.OBJ_b.c | []
            $JS.ACK.KV_b.c.1.2.3.4.5          | []
            $O.b.C.chunk                      | [WRITE_OBJECTS]
            $JS.API.STREAM.PURGE.OBJ_b        | [WRITE_OBJECTS]
            $JS.API.STREAM.DELETE.OBJ_b       | []
            $O.other.C.chunk                  | []
            """)
    void aBucketsSubjectIsOpenOnlyToThePresetsThatNeedIt(String subject, String kinds) {
        assertThat(List.of(Kind.READ_KV, Kind.WRITE_KV, Kind.READ_OBJECTS, Kind.WRITE_OBJECTS))
                .filteredOn(kind -> mayPublish(template(new Preset(kind, null, null, null, "b")), subject))
                .hasToString(kinds);
    }

    @Test
    void aClientMayNameTheServicesDomainAndNoOther() {
        ScopeTemplate writer = template(new Preset(Kind.WRITE_KV, null, null, null, "b"));
        assertThat(List.of("$JS.hub.API.STREAM.INFO.KV_b", "$JS.hub.API.$KV.b.key"))
                .allMatch(subject -> mayPublish(writer, subject));
        assertThat(List.of("$JS.edge.API.$KV.b.key", "$JS.hub.API.$KV.c.key", "$JS.hub.API.STREAM.DELETE.KV_b"))
                .noneMatch(subject -> mayPublish(writer, subject));
    }

    @Test
    void aStreamNamedLikeTheDomainOpensNoOtherStreamsAcks() {
        ScopeTemplate worker = template(new Preset(Kind.CONSUME, null, "hub", null, null));
        assertThat(mayPublish(worker, "$JS.ACK.hub.HASH.ORDERS.billing.1.2.3.4.5"))
                .isFalse();
    }

    @Test
    void presetsCountAsPermissionsAndSurviveAPatchThatOmitsThem() {
        PermissionSet defaults = new PermissionSet(new SubjectPermission(List.of(">"), null), null, null);
        assertThat(mayPublish(template(LISTEN).orPermissions(defaults), "prices.new"))
                .isFalse();
        assertThat(defaults.asTemplate().orKeptFrom(template(LISTEN)).presets()).containsExactly(LISTEN);
        assertThat(template().orKeptFrom(template(LISTEN)).presets()).isEmpty();
    }

    @Test
    void namesThatWouldWidenASubjectAndFieldsOfOtherKindsAreRefused() {
        List<Preset> presets = Arrays.asList(
                new Preset(Kind.CONSUME, null, "*", "{{name()}}", null),
                new Preset(Kind.READ_KV, null, "S", null, "a.>"),
                new Preset(Kind.SUBSCRIBE, List.of(), null, null, null),
                new Preset(Kind.PUBLISH, List.of("a b"), null, null, null),
                null);
        assertThat(PresetCheck.faults("p", presets))
                .extracting(InvalidParameter::field)
                .containsExactly(
                        "p[0].stream",
                        "p[0].consumer",
                        "p[1].stream",
                        "p[1].bucket",
                        "p[2].subjects",
                        "p[3].subjects",
                        "p[4].kind");
    }

    @Test
    void aReaderCannotChangeItsBucketOrPullOrAcknowledgeOrListConsumers() {
        ScopeTemplate reader = template(
                new Preset(Kind.READ_KV, null, null, null, "b"), new Preset(Kind.READ_OBJECTS, null, null, null, "b"));
        for (String stream : List.of("KV_b", "OBJ_b")) {
            assertThat(List.of("$KV.b.k", "$O.b.M.k", "$JS.ACK.@.c.1.2.3.4.5", "$JS.ACK.hub.HASH.@.c.1.2.3.4.5"))
                    .noneMatch(subject -> mayPublish(reader, subject.replace("@", stream)));
            for (String api : List.of("$JS.API.", "$JS.hub.API.")) {
                assertThat(List.of(
                                "STREAM.UPDATE.@",
                                "STREAM.DELETE.@",
                                "STREAM.PURGE.@",
                                "STREAM.MSG.DELETE.@",
                                "CONSUMER.NAMES.@",
                                "CONSUMER.LIST.@",
                                "CONSUMER.DURABLE.CREATE.@.c",
                                "CONSUMER.MSG.NEXT.@.c",
                                "CONSUMER.PAUSE.@.c",
                                "CONSUMER.RESET.@.c",
                                "CONSUMER.DELETE.OTHER.c"))
                        .noneMatch(request -> mayPublish(reader, api + request.replace("@", stream)));
                assertThat(List.of("CONSUMER.CREATE.@", "CONSUMER.CREATE.@.c.f", "CONSUMER.DELETE.@.c"))
                        .allMatch(request -> mayPublish(reader, api + request.replace("@", stream)));
            }
        }
    }

    @Test
    void anInboxReplacesTheSharedOneAndMustDifferForEachUser() {
        Preset own = inbox("_INBOX_{{subject()}}.>");
        Preset bucket = new Preset(Kind.READ_KV, null, null, null, "u-{{tag(id)}}");
        assertThat(PresetCheck.faults("p", List.of(bucket, own))).isEmpty();
        assertThat(template(bucket, own).compiled().subscribe().allow()).containsExactly("_INBOX_{{subject()}}.>");
        assertThat(List.of(
                        inbox(),
                        inbox("_INBOX_all.>"),
                        inbox("_INBOX.{{tag(id)}}.>"),
                        inbox("_INBOX_{{account-tag(id)}}.>"),
                        new Preset(Kind.READ_KV, null, null, null, "{{name()}}"),
                        new Preset(Kind.READ_KV, null, null, null, "{{tag(id)}}.>"),
                        new Preset(Kind.PUBLISH, List.of("{{name}}"), null, null, null)))
                .allSatisfy(preset ->
                        assertThat(PresetCheck.faults("p", List.of(preset))).hasSize(1));
    }

    private static Preset inbox(String... subjects) {
        return new Preset(Kind.INBOX, List.of(subjects), null, null, null);
    }

    @Test
    void presetsAndTheirSubjectsAreBounded() {
        assertThat(PresetCheck.faults("p", Collections.nCopies(32, LISTEN))).isEmpty();
        assertThat(PresetCheck.faults("p", Collections.nCopies(33, LISTEN))).hasSize(1);
        assertThatCode(() -> new TemplateCheck().validate(listeningTo(1000))).doesNotThrowAnyException();
        assertThatThrownBy(() -> new TemplateCheck().validate(listeningTo(1001)))
                .isInstanceOf(ProblemException.class);
    }

    private static ScopeTemplate listeningTo(int count) {
        List<String> subjects =
                IntStream.range(0, count).mapToObj(i -> "s." + i).toList();
        return template(new Preset(Kind.SUBSCRIBE, subjects, null, null, null));
    }

    private static boolean mayPublish(ScopeTemplate template, String subject) {
        return template.compiled(Optional.of("hub")).publish().allow().stream()
                .anyMatch(allowed -> SubjectPatterns.isWithin(subject, allowed));
    }

    private static ScopeTemplate template(Preset... presets) {
        return new ScopeTemplate(null, null, null, null, null, null, null, null, null, List.of(presets), null);
    }
}

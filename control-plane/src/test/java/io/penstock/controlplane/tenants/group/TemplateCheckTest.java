package io.penstock.controlplane.tenants.group;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.support.problem.ProblemException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TemplateCheckTest {
    @Test
    void onlyTheBrokersFunctionsPass() {
        assertThat(List.of(
                        "a.{{Name()}}",
                        "{{subject()}}-{{tag(a-b)}}",
                        "{{account-name()}}.{{account-subject()}}.{{account-tag(t)}}",
                        "a.{b}"))
                .noneMatch(TemplateFunctions::isMistyped);
        assertThat(List.of(
                        "{{name}}",
                        "{{}}",
                        "{{tag()}}",
                        "{{name(a)}}",
                        "{{name()}",
                        "{name()}}",
                        "{{name()}}.{{tags(a)}}"))
                .allMatch(TemplateFunctions::isMistyped);
    }

    @Test
    void aMistypedNetworkIsRefused() {
        List.of("10.0.0.1/8", "0.0.0.0/0", "::/0", "2001:db8::1/128").forEach(TemplateCheckTest::validateSource);
        for (String bad : List.of("10.0.0/8", "10.0.0.256/8", "10.0.0.0/33", "1:2/64", "::/129")) {
            assertThatThrownBy(() -> validateSource(bad), "%s", bad).isInstanceOf(ProblemException.class);
        }
    }

    private static void validateSource(String cidr) {
        new TemplateCheck()
                .validate(new ScopeTemplate(null, null, null, null, null, null, null, List.of(cidr), null, null, null));
    }

    @Test
    void subjectPatternsAreChecked() {
        for (String good :
                List.of("orders.>", ">", "*", "a.*.c", "_INBOX.>", "$JS.API.>", "jobs workers", "a.{{name()}}.>")) {
            assertThat(TemplateCheck.isPattern(good)).as(good).isTrue();
        }
        for (String bad : List.of("", "a..b", ".a", "a.", "a.>.b", "a b c", "a\tb", "a ")) {
            assertThat(TemplateCheck.isPattern(bad)).as(bad).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "-1, 0, 5,",
        "-2, 0, 0, template.subscriptions",
        "0, -2, 0, template.payload_bytes",
        "0, 0, -2, template.data_bytes"
    })
    void aLimitIsAtLeastMinusOne(long subscriptions, long payload, long data, String refused) {
        var template = new ScopeTemplate(null, null, null, subscriptions, payload, data, null, null, null, null, null);
        assertThat(refusal(() -> new TemplateCheck().validate(template))).isEqualTo(refused);
    }

    @ParameterizedTest
    @CsvSource({
        "-1,",
        "1,",
        "10000,",
        "0, template.connections",
        "-2, template.connections",
        "10001, template.connections"
    })
    void aUserHasAtLeastOneConnection(long most, String refused) {
        assertThat(refusal(() ->
                        new TemplateCheck().validate(ScopeTemplate.everything().withConnections(most))))
                .isEqualTo(refused);
    }

    @ParameterizedTest
    @CsvSource({"1000, 90s,", "1001, 90s, template.subscribe.deny", "1, soon, template.responses.ttl"})
    void listsAreBoundedAndResponsesHaveADuration(int entries, String ttl, String refused) {
        var permissions = new PermissionSet(
                null,
                new ScopeTemplate.SubjectPermission(null, Collections.nCopies(entries, "a")),
                new ScopeTemplate.ResponsePermission(1, ttl));
        assertThat(refusal(() -> new TemplateCheck().validate(permissions.asTemplate())))
                .isEqualTo(refused);
    }
}

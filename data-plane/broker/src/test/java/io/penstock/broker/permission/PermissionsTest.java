package io.penstock.broker.permission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PermissionsTest {
    private static final Permissions WIDE = allowing(">", "_INBOX.own.>");

    private static Permissions allowing(String... entries) {
        SubjectPermission list = new SubjectPermission(List.of(entries), List.of("secret"));
        return new Permissions(list, list, null);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            _INBOX.yCq4RZ0mJ8bN2vX1kLp7Td,     true
            _INBOX.yCq4RZ0mJ8bN2vX1kLp7Td.*,   true
            _INBOX.yCq4RZ0mJ8bN2vX1kLp7Td.1,   true
            _INBOX.yCq4RZ0mJ8bN2vX1kLp7Td.>,   true
            _INBOX.x7Kq2M.*,                   true
            _INBOX.>,                          false
            _INBOX.*,                          false
            _INBOX.*.*,                        false
            _INBOX.*.1,                        false
            _INBOX.*.>,                        false
            _INBOX._connector.>,               false
            _INBOX._connector.con_1.*.*,       false
            _INBOX_bob.>,                      false
            """)
    void aPresetAllowsOnlyAnInboxThatTheClientNames(String pattern, boolean allowed) {
        for (String entry : List.of("_INBOX.>", ">", "*.>")) {
            Permissions preset = allowing(entry, "_INBOX.$OWN");
            assertThat(preset.canSubscribe(pattern, null)).isEqualTo(allowed);
            assertThat(preset.canSubscribe(pattern, "queue")).isEqualTo(allowed);
        }
        assertThat(allowing(">").canSubscribe(pattern, null)).isTrue();
    }

    @Test
    void aPresetsWildcardPublishesToJetStreamOnlyWhereAnotherEntryNamesIt() {
        Permissions preset = allowing(">", "$KV.own.>", "$JS.$NAMED");
        List<String> services = List.of(
                "$JS.API.STREAM.DELETE.S",
                "$JS.hub.API.DIRECT.GET.S",
                "$KV.b.k",
                "$O.b.M.k",
                "$SYS.REQ.ACCOUNT.PING.CONNZ");
        assertThat(services).noneMatch(preset::canPublish).allMatch(WIDE::canPublish);
        assertThat(List.of("orders.new", "$KV.own.k", "$SRV.PING")).allMatch(preset::canPublish);
    }

    @Test
    void aPresetsLeadingWildcardGetsOnlyTheInboxesThatAnotherEntryNames() {
        DenyFilter filter = allowing(">", "_INBOX.audit.>", "_INBOX.$OWN").denyFilter(">", null);
        assertThat(List.of("_INBOX.a.1", "_INBOX_bob.1", "_R_.x", "secret")).allMatch(filter::denies);
        assertThat(List.of("_INBOX.audit.1", "orders.new")).noneMatch(filter::denies);
    }

    @ParameterizedTest
    @CsvSource({
        "plant.a, true, true",
        "_INBOX.own.1, true, true",
        "_INBOX.other.1, false, false",
        "_INBOX_bob.1, false, false",
        "_R_.x, false, false",
        "_GR_.x, false, false",
        "_private.x, true, false",
        "$KV.b.k, true, false",
        "secret, false, false"
    })
    void aLeadingWildcardGivesADeviceNoInboxes(String subject, boolean publishes, boolean receives) {
        Permissions device = WIDE.forDevice();
        assertThat(device.canPublish(subject)).isEqualTo(publishes);
        assertThat(device.canSubscribe(subject, null)).isEqualTo(receives);
        assertThat(device.denyFilter(">", null).denies(subject)).isEqualTo(!receives);
        boolean listed = !subject.equals("secret");
        assertThat(WIDE.canPublish(subject)).isEqualTo(listed);
        assertThat(WIDE.canSubscribe(subject, null)).isEqualTo(listed);
        assertThat(WIDE.denyFilter(">", null).denies(subject)).isEqualTo(!listed);
    }

    @ParameterizedTest
    @CsvSource({"*, _INBOX, a", "*.x, _INBOX.x, a.x"})
    void soDoesALeadingStar(String pattern, String inbox, String topic) {
        Permissions device = allowing(pattern).forDevice();
        assertThat(device.canPublish(inbox)).isFalse();
        assertThat(device.canPublish(topic)).isTrue();
        assertThat(device.denyFilter(pattern, null).denies(inbox)).isTrue();
        assertThat(device.denyFilter(pattern, null).denies(topic)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"up, up, true, true", "up, down, true, true", "up, other, false, false", "down, up, true, false"})
    void aReplySubjectMustBeOneOfTheDevicesOwn(String subject, String reply, boolean asks, boolean forges) {
        Permissions device = new Permissions(
                        new SubjectPermission(List.of("up"), List.of()),
                        new SubjectPermission(List.of("down"), List.of()),
                        null)
                .forDevice();
        assertThat(device.canAskForReplyOn(reply)).isEqualTo(asks);
        assertThat(device.canForgeRequest(subject, reply)).isEqualTo(forges);
    }

    @Test
    void addedDenialsKeepTheKindOfUser() {
        Permissions more = WIDE.forDevice().forCalloutService().denying(List.of("p"), List.of("s"));
        assertThat(more.isDevice()).isTrue();
        assertThat(more.answersCallouts()).isTrue();
        assertThat(more.publish().deny()).containsExactly("secret", "p");
        assertThat(more.subscribe().deny()).containsExactly("secret", "s");
    }

    @Test
    void everyPartCountsAsAChange() {
        assertThat(WIDE.isSameAs(allowing(">", "_INBOX.own.>"))).isTrue();
        assertThat(List.of(
                        WIDE.forDevice(),
                        WIDE.forCalloutService(),
                        WIDE.denying(List.of("x"), List.of()),
                        WIDE.denying(List.of(), List.of("x")),
                        new Permissions(WIDE.publish(), WIDE.subscribe(), ResponsePermission.DEFAULT)))
                .noneMatch(WIDE::isSameAs);
    }

    @ParameterizedTest
    @CsvSource({
        "a, , true",
        "a, any, true",
        "b, red, true",
        "b, blue, false",
        "b, , false",
        "c, , false",
        "d, red, true",
        "d, blue, false",
        "d, , true"
    })
    void anEntryWithAQueueBindsQueueSubscriptions(String subject, String queue, boolean allowed) {
        SubjectPermission list = new SubjectPermission(List.of("a", "b red", "d", "d red"), List.of());
        assertThat(new Permissions(SubjectPermission.ALL, list, null).canSubscribe(subject, queue))
                .isEqualTo(allowed);
    }
}

package io.penstock.broker.permission;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.claims.PresetMarks;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The filters of queue subscriptions, under lists that name queues. */
class QueueFiltersTest {
    private static final List<String> ENTRIES = List.of(
            ">",
            "> q1",
            "a.*",
            "a.* q1",
            "a.b q*",
            "a.b *",
            "*.b q2",
            "_INBOX.>",
            "_INBOX.> q1",
            "_INBOX.x.* q2",
            "_INBOX.x.*",
            "$SYS.> q1",
            "$SYS.x",
            PresetMarks.OWN_INBOXES);
    private static final List<String> SUBJECTS =
            List.of("a.b", "a.c", "c.b", "c", "a.>", "_INBOX.x.1", "_INBOX.y.1", "$SYS.x");

    private final Random random = new Random(1);

    private List<String> some(int oneIn) {
        return ENTRIES.stream().filter(_ -> random.nextInt(oneIn) == 0).toList();
    }

    @Test
    void theyAgreeWithTheCheckOfOneSubject() {
        for (int round = 0; round < 2_000; round++) {
            Permissions user = new Permissions(SubjectPermission.ALL, new SubjectPermission(some(3), some(8)), null);
            Permissions permissions = round % 2 == 0 ? user : user.forDevice();
            for (String subject : SUBJECTS) {
                DenyFilter.Answers answers = new DenyFilter.Answers();
                for (String queue : List.of("q1", "q2", "other")) {
                    assertThat(permissions.forbiddenSubjects(">", queue).denies(subject, answers))
                            .as("%s in %s under %s", subject, queue, permissions.subscribe())
                            .isEqualTo(!permissions.canSubscribe(subject, queue)
                                    || permissions.isForeignInbox(">", subject, queue));
                }
            }
        }
    }

    @Test
    void aMessageReadsTheAllowListOnceForAllGroups() {
        Permissions device = new Permissions(
                        SubjectPermission.ALL, new SubjectPermission(List.of("> *", "$SYS.x q7"), List.of()), null)
                .forDevice();
        DenyFilter.Answers answers = new DenyFilter.Answers();

        assertThat(Stream.iterate(0, i -> i + 1)
                        .limit(1_000)
                        .filter(i -> !device.denyFilter(">", "q" + i).denies("$SYS.x", answers)))
                .containsExactly(7);
        assertThat(answers.reads()).isOne();
    }
}

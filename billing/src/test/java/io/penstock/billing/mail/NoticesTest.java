package io.penstock.billing.mail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.penstock.billing.testing.BillingTest;
import io.quarkus.mailer.Mail;
import io.quarkus.mailer.MockMailbox;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@QuarkusTest
class NoticesTest extends BillingTest {
    @Inject
    Notices notices;

    @Inject
    NoticeSender sender;

    @Inject
    MockMailbox mailbox;

    @Test
    void keyIsMailedOnceWithASubjectOfOneLine() {
        Org org = newOrg();
        transactions.tenant(org.id(), () -> {
            notices.send(org.id(), "key", "Budget\r\nBcc: x", "text");
            notices.send(org.id(), "key", "Again", "text");
            return null;
        });

        await().atMost(Duration.ofMinutes(2)).until(() -> {
            sender.round();
            return !mailbox.getMailsSentTo(org.ownerEmail()).isEmpty();
        });
        sender.round();
        assertThat(mailbox.getMailsSentTo(org.ownerEmail()))
                .extracting(Mail::getSubject)
                .containsExactly("Budget Bcc: x");
    }

    @Test
    void severalProcessesSendEachMailOnce() {
        Org org = newOrg();
        List<String> subjects = IntStream.range(0, 8).mapToObj(i -> "Mail " + i).toList();
        inFourProcesses(() -> transactions.change(org.id(), () -> {
            subjects.forEach(subject -> notices.send(org.id(), subject, subject, "text"));
            return null;
        }));

        await().atMost(Duration.ofMinutes(2)).until(() -> {
            inFourProcesses(sender::round);
            return transactions
                    .tenant(
                            org.id(),
                            () -> sql.list("select key from notice where next_at is not null", row -> row.getString(1)))
                    .isEmpty();
        });

        assertThat(transactions.tenant(org.id(), () -> sql.list("select attempts from notice", row -> row.getInt(1))))
                .hasSameSizeAs(subjects)
                .containsOnly(1);
    }

    @Test
    void optionalMailsAreBoundedAndDoNotBlockOthers() {
        Org org = newOrg();
        transactions.tenant(org.id(), () -> {
            for (int i = 0; i <= Notices.MAX_PER_DAY; i++) {
                notices.sendOptional(org.id(), "budget-" + i, "Budget", "text", List.of());
            }
            notices.send(org.id(), "invoice", "Invoice", "text");
            return sql.update("update notice set next_at = null");
        });

        assertThat(mailSubjects(org)).hasSize(Notices.MAX_PER_DAY + 1).contains("Invoice");
    }
}

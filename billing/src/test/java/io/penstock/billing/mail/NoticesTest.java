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

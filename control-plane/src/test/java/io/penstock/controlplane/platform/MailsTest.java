package io.penstock.controlplane.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.platform.mail.MailQueue;
import io.penstock.controlplane.platform.mail.Mails;
import io.penstock.controlplane.platform.mail.Recipient;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.support.sql.Sql;
import io.quarkus.mailer.SentMail;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.vertx.core.Context;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** How mails reach the SMTP client. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class MailsTest extends ApiTest {
    /** Hears of each mail on the thread that handed it over. */
    @Singleton
    static class Witness {
        private final Map<String, Boolean> onEventLoop = new ConcurrentHashMap<>();

        void sent(@Observes SentMail mail) {
            boolean first = onEventLoop.put(mail.subject(), Context.isOnEventLoopThread()) == null;
            if ("Refused".equals(mail.subject())) {
                throw new IllegalStateException("recipient address not accepted: 550 5.1.1 User unknown");
            }
            if (first && "Fails once".equals(mail.subject())) {
                throw new IllegalStateException("the mail server is away");
            }
        }
    }

    // The hang itself needs a thread to lose its core at one instruction; this is the condition that rules it out.
    @Test
    void areHandedOverOnAnEventLoopWhereNoGreetingIsMissed() {
        bean(Mails.class).send(Recipient.confirmed("ada@meridian.test"), "Witnessed", "text", "Title", "<p>text</p>");

        assertThat(bean(Witness.class).onEventLoop).containsEntry("Witnessed", true);
    }

    @Test
    void aQueuedMailIsTriedAgainAfterAFailure() {
        Principal who = queue("Fails once");
        Await.until(
                Duration.ofSeconds(60),
                () -> visible(who, "attempts = 1 and due_at < now() + interval '1 minute'") == 1 ? true : null);
        bean(Tenancy.class)
                .asUser(
                        who,
                        () -> bean(Sql.class).update("update queued_mail set due_at = now() where due_at is not null"));
        Await.until(Duration.ofSeconds(60), () -> visible(who, "due_at is null") == 1 ? true : null);
        assertThat(visible(who, "attempts = 2")).isOne();
    }

    @Test
    void aRefusedAddressEndsAQueuedMail() {
        Principal who = queue("Refused");
        Await.until(Duration.ofSeconds(60), () -> visible(who, "due_at is null") == 1 ? true : null);
        assertThat(visible(who, "attempts = 1")).isOne();
    }

    @Test
    void theDailyBoundHoldsBackNoOtherSubjectOrPerson() {
        String[] subjects = new String[MailQueue.MAX_PER_DAY + 2];
        Arrays.fill(subjects, "Again");
        subjects[subjects.length - 1] = "Other";
        Principal who = queue(subjects);
        assertThat(visible(who, "subject = 'Again'")).isEqualTo(MailQueue.MAX_PER_DAY);
        assertThat(visible(who, "subject = 'Other'")).isOne();
        assertThat(visible(queue("Again"), "true")).isOne();
    }

    private static Principal queue(String... subjects) {
        Principal who = new Principal("usrp_" + UUID.randomUUID(), "", "queued@meridian.test", "Ada");
        return bean(Tenancy.class).asUser(who, () -> {
            List.of(subjects).forEach(subject -> bean(MailQueue.class).toPerson(who, subject, "text"));
            return who;
        });
    }

    private static long visible(Principal who, String condition) {
        return bean(Tenancy.class)
                .asUser(
                        who,
                        () -> bean(Sql.class).one("select count(*) from queued_mail where " + condition, Sql.LONG));
    }
}

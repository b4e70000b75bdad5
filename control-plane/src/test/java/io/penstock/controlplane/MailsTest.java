package io.penstock.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.platform.mail.Mails;
import io.penstock.controlplane.testing.QuickProfile;
import io.quarkus.mailer.SentMail;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.vertx.core.Context;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.Map;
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
            onEventLoop.put(mail.subject(), Context.isOnEventLoopThread());
        }
    }

    // The hang itself needs a thread to lose its core at one instruction; this is the condition that rules it out.
    @Test
    void areHandedOverOnAnEventLoopWhereNoGreetingIsMissed() {
        bean(Mails.class).send("ada@meridian.test", "Witnessed", "text", "Title", "<p>text</p>");

        assertThat(bean(Witness.class).onEventLoop).containsEntry("Witnessed", true);
    }
}

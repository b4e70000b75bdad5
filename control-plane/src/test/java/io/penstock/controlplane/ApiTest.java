package io.penstock.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.RealBrokerResource;
import io.quarkus.mailer.Mail;
import io.quarkus.mailer.MockMailbox;
import io.quarkus.test.common.http.TestHTTPResource;
import jakarta.enterprise.inject.spi.CDI;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** Base of tests that call the running application. */
public abstract class ApiTest {
    @TestHTTPResource("/")
    public URI base;

    @AfterEach
    void aRealNodeLoggedNoError() {
        assertThat(RealBrokerResource.takeNodeErrors())
                .as("errors in the node's log")
                .isEmpty();
    }

    /** Looked up and not injected: with another profile the bean is not there, and its test does not run. */
    public static <T> T bean(Class<T> type) {
        return CDI.current().select(type).get();
    }

    public static Mail mail(String email, int count) {
        return Await.until(Duration.ofSeconds(60), () -> {
            List<Mail> mails = bean(MockMailbox.class).getMailsSentTo(email);
            return mails.size() >= count ? mails.get(count - 1) : null;
        });
    }

    /** Waits for a mail whose subject contains this. */
    public static Mail mailAbout(String email, String subject) {
        return Await.until(
                Duration.ofSeconds(60),
                () -> List.copyOf(bean(MockMailbox.class).getMailsSentTo(email)).stream()
                        .filter(mail -> mail.getSubject().contains(subject))
                        .findFirst()
                        .orElse(null));
    }
}

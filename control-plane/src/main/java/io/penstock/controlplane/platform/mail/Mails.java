package io.penstock.controlplane.platform.mail;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.mailer.Mail;
import io.quarkus.mailer.reactive.ReactiveMailer;
import io.quarkus.runtime.Startup;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import jakarta.enterprise.context.ApplicationScoped;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;

/** Sends mails in our dress, as text and HTML, with a few tries. Blocks: not on the way of an answer. */
@Startup
@ApplicationScoped
public class Mails {
    private static final Logger LOG = Logger.getLogger(Mails.class);
    private static final int ATTEMPTS = 3;
    private static final Duration ATTEMPT_LIMIT = Duration.ofSeconds(15);

    private final ReactiveMailer mailer;
    private final Vertx vertx;
    private final URI publicUrl;
    private final Counter sent;
    private final Counter failures;

    Mails(
            ReactiveMailer mailer,
            Vertx vertx,
            @ConfigProperty(name = "penstock.public-url") URI publicUrl,
            MeterRegistry registry) {
        this.mailer = mailer;
        this.vertx = vertx;
        this.publicUrl = publicUrl;
        var attempts = Counter.builder("penstock.mail.attempts")
                .description("Attempts to hand a mail to the SMTP server.")
                .withRegistry(registry);
        sent = attempts.withTag("outcome", "sent");
        failures = attempts.withTag("outcome", "failed");
    }

    /** `html` is what stands below the title; text of users in it must be {@link #escaped}. */
    public void send(String to, String subject, String text, String title, String html) {
        Mail mail = Mail.withText(to, subject, text).setHtml(page(title, html));
        for (int attempt = 1; ; attempt++) {
            try {
                sendOnce(mail);
                return;
            } catch (RuntimeException failed) {
                LOG.warnf("a mail was not sent, attempt %d of %d: %s", attempt, ATTEMPTS, failed.toString());
                if (attempt == ATTEMPTS) {
                    return;
                }
                LockSupport.parkNanos(Duration.ofSeconds(2L * attempt).toNanos());
            }
        }
    }

    /** One attempt, for a caller that retries by itself. Each attempt at a mail passes the same {@code id}. */
    public void attempt(String id, String to, String subject, String text, String title, String html) {
        sendOnce(Mail.withText(to, subject, text)
                .setHtml(page(title, html))
                .addHeader("Message-ID", "<" + id + "@" + publicUrl.getHost() + ">")
                .addHeader("Auto-Submitted", "auto-generated"));
    }

    /**
     * On an event loop: from another thread the client may begin to listen on a new connection only after the server's greeting
     * has come, and then waits for it for ever.
     */
    private void sendOnce(Mail mail) {
        try {
            Uni.createFrom()
                    .deferred(() -> mailer.send(mail))
                    .runSubscriptionOn(task -> vertx.getOrCreateContext().runOnContext(ignored -> task.run()))
                    .await()
                    .atMost(ATTEMPT_LIMIT);
            sent.increment();
        } catch (RuntimeException failed) {
            failures.increment();
            throw failed;
        }
    }

    /** An address of the console. */
    public String link(String path) {
        return publicUrl.getScheme() + "://" + publicUrl.getAuthority() + path;
    }

    public static String button(String link, String label) {
        return """
                <p><a href="%s" style="display:inline-block;background:#0A5F7D;color:#fff;text-decoration:none;\
                padding:10px 18px;border-radius:4px">%s</a></p>
                """.formatted(link, label);
    }

    public static String note(String text) {
        return "<p style=\"color:#586A70\">" + text + "</p>";
    }

    public static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&#39;");
    }

    private static String page(String title, String body) {
        return """
                <!doctype html><html lang="en"><body style="margin:0;background:#F1F4F4;color:#0F242C;\
                font:15px/24px system-ui,sans-serif"><div style="max-width:520px;margin:0 auto;padding:32px 24px">\
                <p style="font-weight:600">Penstock</p><div style="background:#fff;border:1px solid #D9E0E0;\
                border-radius:8px;padding:24px 28px"><h1 style="font-size:20px;line-height:28px;margin:0 0 12px">%s</h1>%s\
                </div></div></body></html>
                """.formatted(title, body);
    }
}

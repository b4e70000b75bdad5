package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.web.Secrets;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;

/** The form token: a MAC over the session, so it needs no cookie of its own and cannot be planted by another site. */
@Singleton
public class Csrf {
    private static final String LABEL = "csrf";
    private static final Base64.Encoder TEXT = Base64.getUrlEncoder().withoutPadding();

    private final Secrets secrets;

    Csrf(Secrets secrets) {
        this.secrets = secrets;
    }

    public String token(Identities.Session session) {
        return TEXT.encodeToString(secrets.mac(LABEL, subject(session)));
    }

    /** {@code sent} is null if the call has no token. */
    public boolean accepts(Identities.Session session, String sent) {
        return sent != null
                && secrets.macs(LABEL, subject(session)).stream()
                        .anyMatch(
                                mac -> MessageDigest.isEqual(TEXT.encode(mac), sent.getBytes(StandardCharsets.UTF_8)));
    }

    private static String subject(Identities.Session session) {
        return session.principal().sub() + "\n" + session.sid();
    }
}

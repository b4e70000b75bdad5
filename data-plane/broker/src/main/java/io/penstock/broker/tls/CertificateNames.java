package io.penstock.broker.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.security.auth.x500.X500Principal;

/** The names by which a certificate can be a user: e-mail, DNS name, URI, then the subject. */
public final class CertificateNames {
    private static final int EMAIL = 1;
    private static final int DNS = 2;
    private static final int URI = 6;

    private CertificateNames() {}

    /** The user among {@code users} that the certificate names, or null. */
    public static String match(X509Certificate certificate, Set<String> users) {
        for (int kind : new int[] {EMAIL, DNS, URI}) {
            for (String name : names(certificate, kind)) {
                if (users.contains(name)) {
                    return name;
                }
            }
        }
        return matchSubject(certificate.getSubjectX500Principal(), users);
    }

    /** The DNS names of a certificate. */
    public static List<String> hosts(X509Certificate certificate) {
        return names(certificate, DNS);
    }

    /** Whether one of its DNS names is this host's; {@code *} stands for the first label alone (RFC 6125, 6.4.3). */
    public static boolean isForHost(X509Certificate certificate, String host) {
        int dot = host.indexOf('.');
        String wildcard = dot < 0 ? "*" : "*" + host.substring(dot);
        return names(certificate, DNS).stream()
                .anyMatch(name -> name.equalsIgnoreCase(host) || name.equalsIgnoreCase(wildcard));
    }

    private static List<String> names(X509Certificate certificate, int kind) {
        List<String> found = new ArrayList<>();
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            for (List<?> name : names == null ? List.<List<?>>of() : names) {
                if (name.get(0).equals(kind) && name.get(1) instanceof String text) {
                    found.add(text);
                }
            }
        } catch (CertificateParsingException e) {
            // A certificate whose names cannot be read has none.
            return List.of();
        }
        return found;
    }

    private static String matchSubject(X500Principal principal, Set<String> users) {
        CertificateSubject subject = new CertificateSubject(principal);
        DistinguishedName shown = subject.name();
        String reordered = null;
        // Sorted, so that the same user is chosen each time when several match.
        for (String user : shown == null ? Set.<String>of() : new TreeSet<>(users)) {
            DistinguishedName wanted = DistinguishedName.parse(user);
            if (shown.equals(wanted)) {
                return user;
            }
            if (reordered == null && wanted != null && shown.equalsInAnyOrder(wanted)) {
                reordered = user;
            }
        }
        return reordered != null
                ? reordered
                : subject.texts().stream().filter(users::contains).findFirst().orElse(null);
    }
}

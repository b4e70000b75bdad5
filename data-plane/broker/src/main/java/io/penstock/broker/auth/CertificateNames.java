package io.penstock.broker.auth;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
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

    private static String matchSubject(X500Principal subject, Set<String> users) {
        if (subject.getName().isEmpty()) {
            return null;
        }
        String reordered = null;
        LdapName shown = parse(subject.getName());
        for (String user : users) {
            LdapName wanted = parse(user);
            // A user name that is no distinguished name can match only literally.
            if (shown == null || wanted == null || wanted.isEmpty()) {
                continue;
            }
            if (wanted.equals(shown)) {
                return user;
            }
            if (wanted.size() == shown.size() && parts(wanted).equals(parts(shown))) {
                reordered = user;
            }
        }
        return reordered;
    }

    private static LdapName parse(String name) {
        try {
            return new LdapName(name);
        } catch (InvalidNameException e) {
            return null;
        }
    }

    private static Set<Rdn> parts(LdapName name) {
        return new HashSet<>(name.getRdns());
    }
}

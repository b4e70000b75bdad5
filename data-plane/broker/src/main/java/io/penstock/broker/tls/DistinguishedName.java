package io.penstock.broker.tls;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * A distinguished name as nats-server compares it: attribute types in any case, values exactly.
 *
 * @param parts in the order of a certificate, which is the reverse of the text form
 */
record DistinguishedName(List<Set<Pair>> parts) {
    /** One attribute; the type is in upper case. */
    record Pair(String type, String value) {}

    /** The name that a user's name spells in the form of RFC 4514, or null when it spells none. */
    static DistinguishedName parse(String text) {
        if (text.indexOf('=') < 0) {
            return null;
        }
        try {
            List<Set<Pair>> parts = new ArrayList<>();
            for (Rdn rdn : new LdapName(text).getRdns()) {
                parts.add(pairs(rdn));
            }
            return new DistinguishedName(List.copyOf(parts));
        } catch (NamingException | IllegalArgumentException _) {
            // Such a user can only match literally.
            return null;
        }
    }

    private static Set<Pair> pairs(Rdn rdn) throws NamingException {
        Set<Pair> pairs = new HashSet<>();
        NamingEnumeration<? extends Attribute> attributes = rdn.toAttributes().getAll();
        while (attributes.hasMore()) {
            Attribute attribute = attributes.next();
            for (int i = 0; i < attribute.size(); i++) {
                if (!(attribute.get(i) instanceof String value)) {
                    throw new InvalidNameException("a value in BER encoding");
                }
                pairs.add(new Pair(attribute.getID().toUpperCase(Locale.ROOT), value));
            }
        }
        return pairs;
    }

    /** Whether both have the same parts, each the same number of times. */
    boolean equalsInAnyOrder(DistinguishedName other) {
        List<Set<Pair>> unmatched = new ArrayList<>(other.parts);
        return parts.stream().allMatch(unmatched::remove) && unmatched.isEmpty();
    }
}

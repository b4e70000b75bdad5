package io.penstock.broker.tls;

import io.penstock.broker.tls.DistinguishedName.Pair;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;

/** The forms in which nats-server compares the subject of a certificate with the names of users. */
final class CertificateSubject {
    private static final Map<String, String> TYPES = Map.of(
            "2.5.4.3", "CN",
            "2.5.4.5", "SERIALNUMBER",
            "2.5.4.6", "C",
            "2.5.4.7", "L",
            "2.5.4.8", "ST",
            "2.5.4.9", "STREET",
            "2.5.4.10", "O",
            "2.5.4.11", "OU",
            "2.5.4.17", "POSTALCODE",
            "0.9.2342.19200300.100.1.25", "DC");

    /** Further types that a user's name may spell out, which nats-server only leaves out. */
    private static final Map<String, String> MORE_TYPES = Map.of("0.9.2342.19200300.100.1.1", "UID");

    private static final List<String> TEXT_ORDER =
            List.of("SERIALNUMBER", "CN", "OU", "O", "POSTALCODE", "STREET", "L", "ST", "C");

    /** Of these types only the last value appears in the text form. */
    private static final Set<String> SINGLE = Set.of("SERIALNUMBER", "CN");

    private final List<Pair> pairs = new ArrayList<>();
    private final List<Set<Pair>> parts = new ArrayList<>();
    private boolean complete = true;

    CertificateSubject(X500Principal subject) {
        for (ASN1Encodable rdn : ASN1Sequence.getInstance(subject.getEncoded())) {
            Set<Pair> part = new HashSet<>();
            for (AttributeTypeAndValue attribute : RDN.getInstance(rdn).getTypesAndValues()) {
                String oid = attribute.getType().getId();
                String type = TYPES.getOrDefault(oid, MORE_TYPES.get(oid));
                if (type != null && attribute.getValue() instanceof ASN1String text) {
                    Pair pair = new Pair(type, text.getString());
                    pairs.add(pair);
                    part.add(pair);
                } else {
                    complete = false;
                }
            }
            parts.add(part);
        }
    }

    /** The whole subject; null when it is empty or has an attribute that a user's name cannot spell. */
    DistinguishedName name() {
        return complete && !parts.isEmpty() ? new DistinguishedName(List.copyOf(parts)) : null;
    }

    /**
     * The texts that a user's name may equal: the common attributes in a fixed order, first with the domain components
     * behind them, then without.
     */
    List<String> texts() {
        String common = TEXT_ORDER.stream()
                .map(this::text)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(","));
        String domain = values("DC").stream().map(value -> "DC=" + value).collect(Collectors.joining(","));
        if (common.isEmpty()) {
            return List.of();
        }
        return domain.isEmpty() ? List.of(common) : List.of(common + "," + domain, common);
    }

    private String text(String type) {
        List<String> values = values(type);
        if (SINGLE.contains(type) && !values.isEmpty()) {
            values = values.getLast().isEmpty() ? List.of() : List.of(values.getLast());
        }
        return values.stream().map(value -> type + "=" + escaped(value)).collect(Collectors.joining("+"));
    }

    private List<String> values(String type) {
        return pairs.stream()
                .filter(pair -> pair.type().equals(type))
                .map(Pair::value)
                .toList();
    }

    private static String escaped(String value) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            boolean outerSpace = c == ' ' && (i == 0 || i == value.length() - 1);
            if (",+\"\\<>;".indexOf(c) >= 0 || outerSpace || (c == '#' && i == 0)) {
                text.append('\\');
            }
            text.append(c);
        }
        return text.toString();
    }
}

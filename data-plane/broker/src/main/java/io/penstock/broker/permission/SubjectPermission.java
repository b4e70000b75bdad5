package io.penstock.broker.permission;

import io.penstock.protocol.Subjects;
import java.util.List;
import java.util.stream.Stream;

/**
 * Subjects a user may and may not use. An empty allow list allows everything, deny wins. Entries are patterns; those for
 * subscribing may name a queue after a space ({@code "orders.> workers.*"}). Wire bytes as strings.
 */
public record SubjectPermission(List<String> allow, List<String> deny) {
    public static final SubjectPermission ALL = new SubjectPermission(List.of(), List.of());

    public SubjectPermission {
        allow = List.copyOf(allow);
        deny = List.copyOf(deny);
    }

    /** Of entries as people write them. */
    public static SubjectPermission ofUtf8(List<String> allow, List<String> deny) {
        return new SubjectPermission(
                allow.stream().map(Subjects::fromUtf8).toList(),
                deny.stream().map(Subjects::fromUtf8).toList());
    }

    SubjectPermission denying(List<String> more) {
        return new SubjectPermission(
                allow, Stream.concat(deny.stream(), more.stream()).distinct().toList());
    }

    public boolean isUnlimited() {
        return allow.isEmpty() && deny.isEmpty();
    }
}

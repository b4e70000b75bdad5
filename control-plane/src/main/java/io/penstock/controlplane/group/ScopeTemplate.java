package io.penstock.controlplane.group;

import java.util.List;

/** What users of a signing-key group may do. Null fields take the open default of {@link #everything}. */
public record ScopeTemplate(
        SubjectPermission publish,
        SubjectPermission subscribe,
        ResponsePermission responses,
        Long subscriptions,
        Long payloadBytes,
        Long dataBytes,
        List<String> connectionTypes,
        List<String> sourceCidrs,
        Boolean bearer) {

    /** Subjects; an empty allow list allows everything that is not denied. */
    public record SubjectPermission(List<String> allow, List<String> deny) {
        SubjectPermission withDefaults() {
            return new SubjectPermission(
                    allow == null ? List.of() : List.copyOf(allow), deny == null ? List.of() : List.copyOf(deny));
        }
    }

    /** Replies to what was received, however few subjects may be published to. */
    public record ResponsePermission(long max, String ttl) {}

    /** Everything in the account. */
    public static ScopeTemplate everything() {
        return new ScopeTemplate(null, null, null, null, null, null, null, null, null).withDefaults();
    }

    public ScopeTemplate withDefaults() {
        SubjectPermission open = new SubjectPermission(null, null);
        return new ScopeTemplate(
                (publish == null ? open : publish).withDefaults(),
                (subscribe == null ? open : subscribe).withDefaults(),
                responses,
                subscriptions == null ? -1 : subscriptions,
                payloadBytes == null ? -1 : payloadBytes,
                dataBytes == null ? -1 : dataBytes,
                connectionTypes == null ? List.of() : List.copyOf(connectionTypes),
                sourceCidrs == null ? List.of() : List.copyOf(sourceCidrs),
                bearer != null && bearer);
    }

    /** Whether this template names any subject or allows responses. */
    public boolean hasPermissions() {
        ScopeTemplate own = withDefaults();
        ScopeTemplate open = everything();
        return own.responses() != null
                || !own.publish().equals(open.publish())
                || !own.subscribe().equals(open.subscribe());
    }

    /**
     * Applies an account's default permissions, which may be null. The broker reads only the template of a scoped key, so the
     * defaults are written into each template that has no permissions of its own.
     */
    public ScopeTemplate orPermissions(PermissionSet defaults) {
        if (defaults == null || hasPermissions()) {
            return this;
        }
        return new ScopeTemplate(
                defaults.publish(),
                defaults.subscribe(),
                defaults.responses(),
                subscriptions,
                payloadBytes,
                dataBytes,
                connectionTypes,
                sourceCidrs,
                bearer);
    }
}

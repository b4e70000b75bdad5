package io.penstock.accountservice.account;

import java.util.List;

/** The signing-key group each account has for the control plane's own, short-lived users. */
public final class ManagementGroup {
    /** Its id; tenants cannot make one of this name. */
    public static final String ID = "penstock-management";

    static final String ROLE = "penstock-management";
    static final String DESCRIPTION = "Short-lived users of the control plane, for the JetStream API";

    /**
     * Publishes and subscribes anywhere in the account: schedules, counters, and the console's publishing and live tail use the
     * tenant's subjects.
     */
    static final TemplateSpec TEMPLATE = new TemplateSpec(
            new PermissionsSpec.Rules(List.of(">"), List.of()),
            new PermissionsSpec.Rules(List.of(">"), List.of()),
            null,
            null,
            null,
            null,
            List.of("STANDARD", "WEBSOCKET"),
            List.of(),
            List.of(),
            null,
            false);

    private ManagementGroup() {}

    /**
     * The role of a group as it stands in the claims. The broker knows the control plane by {@link #ROLE}, and tenants
     * choose the roles of their groups, so such a group gets a suffix.
     */
    static String signedRole(String role, boolean internal) {
        return !internal && role.equals(ROLE) ? role + "-tenant" : role;
    }
}

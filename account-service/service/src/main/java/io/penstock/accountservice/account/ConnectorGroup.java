package io.penstock.accountservice.account;

import java.time.Duration;

/**
 * The internal signing-key group of an account's connectors. It is created with the first lease. Its key has no scope,
 * because each connector's token lists its own subjects.
 */
public final class ConnectorGroup {
    /** Also the actor of its users' revocations. */
    public static final String ID = "penstock-connectors";

    public static final Duration TOKEN_LIFETIME = Duration.ofHours(24);

    /** Every group has a template, but no claims contain this one. */
    static final TemplateSpec TEMPLATE = TemplateSpec.denyAll(false);

    private ConnectorGroup() {}
}

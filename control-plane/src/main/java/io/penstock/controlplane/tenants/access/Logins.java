package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.tenancy.Principal;

/** Asks the identity provider about a person who acts without a session. */
public interface Logins {
    /**
     * Whether the person's user is disabled or deleted there. The answer is {@code noted} while the provider is away.
     *
     * @param noted the person's {@code login_disabled}, which this call keeps up to date
     */
    boolean isDisabled(Principal person, boolean noted);
}

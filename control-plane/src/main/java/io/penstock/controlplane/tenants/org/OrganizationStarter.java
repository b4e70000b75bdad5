package io.penstock.controlplane.tenants.org;

import io.penstock.controlplane.platform.tenancy.Principal;

/** Sets up a new organisation with its first project and account. */
public interface OrganizationStarter {
    /** Returns the organisation's id once it exists with `who` as its owner. Project and account follow in the background. */
    String startAnother(Principal who, String name);
}

package io.penstock.controlplane.people.bootstrap;

import java.util.Optional;

/** The names that people chose for their first organisation. */
public interface OrganizationNames {
    /** Runs in its caller's transaction. {@code directoryId} is the person's id at the identity provider. */
    Optional<String> chosenBy(String directoryId);
}

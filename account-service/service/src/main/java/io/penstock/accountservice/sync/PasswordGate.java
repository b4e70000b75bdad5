package io.penstock.accountservice.sync;

import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;

/** Refuses to issue a password while a node would turn its client away. */
@ApplicationScoped
public class PasswordGate {
    private final SystemConnections system;

    PasswordGate(SystemConnections system) {
        this.system = system;
    }

    /** A silent region does not count, so that a leaked password can be replaced during an outage. */
    public void requireOpen() {
        for (SystemConnection region : system.all()) {
            if (region.refusesPasswords()) {
                throw ProblemException.of(
                        409,
                        "nodes_outdated",
                        "passwords need release 0.5.0 on every node of region " + region.region()
                                + ", including those that are down");
            }
        }
    }
}

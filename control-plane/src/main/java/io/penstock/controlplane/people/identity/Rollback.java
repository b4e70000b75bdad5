package io.penstock.controlplane.people.identity;

import org.jboss.logging.Logger;

/** Undoes a change at the identity provider when the step that completes it fails. */
final class Rollback {
    private static final Logger LOG = Logger.getLogger(Rollback.class);

    private Rollback() {}

    static void onFailure(Runnable step, Runnable undo) {
        try {
            step.run();
        } catch (RuntimeException failed) {
            try {
                undo.run();
            } catch (RuntimeException alsoFailed) {
                LOG.errorf("a failed change of a login was not undone: %s", alsoFailed.toString());
            }
            throw failed;
        }
    }
}

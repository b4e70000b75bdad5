package io.penstock.admin.backup.database;

import io.penstock.admin.support.AdminException;

/**
 * The connectors in a restored control plane's database. Beside the original installation they would send messages twice,
 * and take others from the tenants' queues for good.
 */
public final class RestoredConnectors {
    private final Database controlPlane;

    RestoredConnectors(Database controlPlane) {
        this.controlPlane = controlPlane;
    }

    /** Stops the restore if a connector would start with the services. */
    public void requireNoneRunning() {
        try (Session session = controlPlane.connect()) {
            if (exist(session)
                    && session.holds("select exists (select from control_plane.connector where not paused)")) {
                throw new AdminException(
                        "the backup has connectors that would send to and take from the tenants' systems."
                                + " Run this restore again with --start-connectors if the original installation is gone,"
                                + " or with --pause-connectors for a trial.");
            }
        }
    }

    public void pause() {
        try (Session session = controlPlane.connect()) {
            if (exist(session)) {
                session.run("update control_plane.connector set paused = true, version = version + 1 where not paused");
            }
        }
    }

    /** The backup of an earlier release has no connectors. */
    private static boolean exist(Session session) {
        return session.holds("select to_regclass('control_plane.connector') is not null");
    }
}

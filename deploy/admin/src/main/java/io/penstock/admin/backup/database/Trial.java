package io.penstock.admin.backup.database;

import io.penstock.admin.support.AdminException;
import java.util.List;

/**
 * Keeps a restored installation from acting beside its original. Its connectors would send messages twice and take others
 * from the tenants' queues, its alerts would open and resolve their incidents, and its backups would displace the real ones.
 */
public final class Trial {
    /** The comment on this table marks a trial, since the backup of every release has the table. */
    private static final String MARKED = "account_service.backup_state";

    private static final String MARK = "restored as a trial";

    /** The rows that reach outside, and the change that stops them. */
    private record Outlet(String table, String active, String stop) {}

    private static final Outlet CONNECTORS =
            new Outlet("control_plane.connector", "not paused", "paused = true, version = version + 1");
    private static final Outlet CHANNELS =
            new Outlet("control_plane.notification_channel", "enabled", "enabled = false, version = version + 1");
    private static final Outlet MAILS = new Outlet("control_plane.queued_mail", "due_at is not null", "due_at = null");

    private final Database accountService;
    private final Database controlPlane;

    Trial(Database accountService, Database controlPlane) {
        this.accountService = accountService;
        this.controlPlane = controlPlane;
    }

    public void begin() {
        try (Session session = accountService.connect()) {
            session.run("comment on table " + MARKED + " is '" + MARK + "'");
        }
        try (Session session = controlPlane.connect()) {
            for (Outlet outlet : List.of(CONNECTORS, CHANNELS, MAILS)) {
                if (isOpen(session, outlet)) {
                    session.run("update %s set %s where %s".formatted(outlet.table, outlet.stop, outlet.active));
                }
            }
        }
    }

    /** Stops a restore that began as a trial and is repeated as something else. */
    public void requireNotBegun() {
        try (Session session = accountService.connect()) {
            if (isMarked(session)) {
                throw new AdminException(
                        "this restore began with --trial, which has stopped connectors and alert channels."
                                + " Go on with --trial, or make the databases anew.");
            }
        }
    }

    /** Stops the restore if it matters whether it is a trial. */
    public void requireNoDifference() {
        try (Session session = controlPlane.connect()) {
            if (isOpen(session, CONNECTORS) || isOpen(session, CHANNELS)) {
                throw new AdminException(
                        "the backup has connectors or alert channels that would reach the tenants' systems."
                                + " Run this restore again with --take-over if the original installation is gone,"
                                + " or with --trial to stop them.");
            }
        }
    }

    public static void refuseBackup(Database accountService) {
        try (Session session = accountService.connect()) {
            if (isMarked(session)) {
                throw new AdminException(
                        "this installation was restored with --trial, and its backups would displace the"
                                + " original's. To back it up, give it a backup.location of its own, and run as a superuser in "
                                + accountService + ": comment on table " + MARKED + " is null");
            }
        }
    }

    private static boolean isMarked(Session session) {
        return MARK.equals(session.value("select obj_description(to_regclass(?), 'pg_class')", MARKED));
    }

    /** The backup of an earlier release may lack the table. */
    private static boolean isOpen(Session session, Outlet outlet) {
        return session.holds("select to_regclass(?) is not null", outlet.table)
                && session.holds("select exists (select from %s where %s)".formatted(outlet.table, outlet.active));
    }
}

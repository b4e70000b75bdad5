package io.penstock.admin.backup.database;

import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.backup.work.Progress;
import io.penstock.admin.support.AdminException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Dumps all databases as they were at one moment. While it is open, no other backup of the installation can start. */
public final class DatabaseBackup implements AutoCloseable {
    private static final int MAX_SNAPSHOT_ATTEMPTS = 20;

    /** Changes whenever an account is added or its claims change. */
    private static final String ACCOUNTS_VERSION =
            "select count(*) || ' ' || coalesce(sum(revision), 0) from account_service.account";

    private static final String ROLES = """
            select distinct r.rolname from pg_shdepend d join pg_roles r on r.oid = d.refobjid
            where d.dbid = (select oid from pg_database where datname = current_database())
              and d.refclassid = 'pg_authid'::regclass
            order by 1""";

    private final List<Database> databases;
    private final PostgresTools tools;
    private final Progress progress;
    private final int toolVersion;
    private final Session lock;
    private final List<Session> sessions = new ArrayList<>();
    private final List<String> snapshots = new ArrayList<>();

    /** Another backup of this installation is running. */
    public static final class BusyException extends AdminException {
        private static final long serialVersionUID = 1L;

        BusyException() {
            super("another backup of this installation is running");
        }
    }

    /** Checks the tools and the rights, so that a backup fails before it copies any stream. */
    public DatabaseBackup(List<Database> databases, PostgresTools tools, Progress progress) {
        this.databases = databases;
        this.tools = tools;
        this.progress = progress;
        this.toolVersion = tools.majorVersion(PostgresTools.DUMP);
        databases.forEach(this::check);
        this.lock = databases.getFirst().connect();
        if (!lock.holds("select pg_try_advisory_lock(hashtextextended('penstock backup', 0))")) {
            lock.close();
            throw new BusyException();
        }
    }

    private void check(Database database) {
        try (Session session = database.connect()) {
            session.requireAllRows();
            int server = session.majorVersion();
            if (toolVersion < server) {
                throw PostgresTools.tooOld(PostgresTools.DUMP, toolVersion, server);
            }
            if (!PostgresTools.restoresInto(toolVersion, server)) {
                progress.warn(("%s has version %d, but a dump of pg_dump %d restores only into 17 or later."
                                + " Set postgres.bin to programs of version %d.")
                        .formatted(database, server, toolVersion, server));
            }
            if (DatabaseRestore.isEmpty(session)) {
                throw new AdminException(database + " has no tables. Is it the one that the service uses?");
            }
        }
    }

    /** The public key of the operator whose database this is. */
    public String operator() {
        return lock.value("select public_key from account_service.operator");
    }

    /**
     * Fixes what the dumps will hold. The control plane and account-service must agree on the accounts, so the snapshots
     * are taken again if an account changed between the two.
     */
    public void freeze() {
        databases.forEach(database -> sessions.add(database.connect()));
        for (int attempt = 1; attempt <= MAX_SNAPSHOT_ATTEMPTS; attempt++) {
            for (Session session : sessions) {
                session.run("begin isolation level repeatable read, read only");
                snapshots.add(session.value("select pg_export_snapshot()"));
            }
            if (lock.value(ACCOUNTS_VERSION).equals(sessions.getFirst().value(ACCOUNTS_VERSION))) {
                return;
            }
            sessions.forEach(session -> session.run("rollback"));
            snapshots.clear();
        }
        throw new AdminException("accounts changed during each of " + MAX_SNAPSHOT_ATTEMPTS
                + " attempts to take the databases' snapshots. Try again.");
    }

    /** Call after {@link #freeze}. */
    public List<Manifest.Dump> dump(Backup backup) throws IOException {
        List<Manifest.Dump> dumps = new ArrayList<>();
        for (int i = 0; i < databases.size(); i++) {
            Database database = databases.get(i);
            String snapshot = snapshots.get(i);
            progress.phase("Dumping the database of " + database.service());
            try (Session session = sessions.get(i)) {
                Manifest.Part part =
                        backup.write("database-" + database.service(), out -> tools.dump(database, snapshot, out));
                dumps.add(new Manifest.Dump(
                        database.service(), session.majorVersion(), toolVersion, session.run(ROLES), part));
            }
        }
        return dumps;
    }

    /** Throws if the lock was lost with its connection, so that another backup may be running. */
    public void requireLock() {
        lock.run("select 1");
    }

    @Override
    public void close() {
        sessions.forEach(Session::close);
        lock.close();
    }
}

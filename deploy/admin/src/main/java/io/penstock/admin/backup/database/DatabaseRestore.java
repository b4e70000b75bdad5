package io.penstock.admin.backup.database;

import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.Catalog;
import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.backup.archive.Manifest.Dump;
import io.penstock.admin.backup.work.Progress;
import io.penstock.admin.support.AdminException;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/** Restores the databases. Each records in its comment how far the restore has come, so that it can be repeated. */
public final class DatabaseRestore {
    private static final String MARK = "penstock-admin is restoring ";

    /** How far a restore has come. */
    public enum Stage {
        NOT_STARTED,
        DATABASES_RESTORED,
        /** The nodes were found empty, so the streams that they have now come from this restore. */
        STREAMS_STARTED
    }

    private final Map<String, Database> databases = new LinkedHashMap<>();
    private final PostgresTools tools;
    private final Backup backup;
    private final List<Dump> dumps;
    private final Progress progress;

    public DatabaseRestore(List<Database> targets, PostgresTools tools, Catalog.Finished source, Progress progress) {
        targets.forEach(database -> databases.put(database.service(), database));
        this.tools = tools;
        this.backup = source.backup();
        this.progress = progress;
        // account-service's comes last, so its mark stands for all of them.
        this.dumps = source.manifest().databases().reversed().stream()
                .filter(dump -> databases.containsKey(dump.database()))
                .toList();
    }

    public Stage stage() {
        try (Session session = connect(Database.ACCOUNT_SERVICE)) {
            return stage(session);
        }
    }

    private Stage stage(Session session) {
        String comment = Objects.requireNonNullElse(
                session.value(
                        "select shobj_description(oid, 'pg_database') from pg_database where datname = current_database()"),
                "");
        if (!comment.startsWith(MARK) || isEmpty(session)) {
            return Stage.NOT_STARTED;
        }
        String[] words = comment.substring(MARK.length()).split(" ");
        if (!words[0].equals(backup.id())) {
            throw new AdminException(
                    "%s holds an unfinished restore of backup %s. Go on with --backup %s, or make the databases anew."
                            .formatted(session.database(), words[0], words[0]));
        }
        return Stage.valueOf(words[1]);
    }

    /** Refuses a target that is not empty or cannot take its dump. Changes nothing. */
    public void check() {
        int tool = tools.majorVersion(PostgresTools.RESTORE);
        for (Dump dump : dumps) {
            try (Session session = connect(dump.database())) {
                if (stage(session) == Stage.NOT_STARTED) {
                    checkEmpty(session);
                    checkVersions(session, dump, tool);
                    checkRoles(session, dump);
                }
            }
        }
    }

    static boolean isEmpty(Session session) {
        return session.holds("""
                select not exists (select from pg_class c join pg_namespace n on n.oid = c.relnamespace
                  where c.relkind in ('r', 'p') and n.nspname !~ '^pg_' and n.nspname <> 'information_schema')""");
    }

    private static void checkEmpty(Session session) {
        if (!isEmpty(session)) {
            throw new AdminException(session.database() + " is not empty. A restore overwrites nothing:"
                    + " stop the services, make the database anew, and start them only when the restore asks for it.");
        }
    }

    private static void checkVersions(Session session, Dump dump, int tool) {
        int server = session.majorVersion();
        if (server < dump.server()) {
            throw new AdminException("%s has PostgreSQL %d, but the backup is from %d"
                    .formatted(session.database(), server, dump.server()));
        }
        if (!PostgresTools.restoresInto(tool, server)) {
            throw new AdminException(
                    "pg_restore %d cannot load into PostgreSQL %d. Use a server of version 17 or later%s."
                            .formatted(
                                    tool,
                                    server,
                                    PostgresTools.restoresInto(dump.tool(), server)
                                            ? ", or pg_restore " + dump.tool()
                                            : ""));
        }
    }

    private static void checkRoles(Session session, Dump dump) {
        session.requireAllRows();
        for (String role : dump.roles()) {
            List<String> member = session.run("select pg_has_role(oid, 'usage') from pg_roles where rolname = ?", role);
            if (member.isEmpty()) {
                throw new AdminException(
                        session.database() + " needs the role " + role + ". Create it as for an installation.");
            }
            if (!member.contains("t")) {
                throw new AdminException("a restore needs a superuser, or a member of all the services' roles; "
                        + session.database().user() + " is no member of " + role);
            }
        }
        if (!session.holds("select pg_has_role(datdba, 'usage') and has_database_privilege(oid, 'create')"
                + " from pg_database where datname = current_database()")) {
            throw new AdminException("the role " + session.database().user() + " must own " + session.database());
        }
    }

    /** @param holdAccounts whether account-service is to keep tenants out until the streams are back */
    public void restore(boolean holdAccounts) throws IOException {
        for (Dump dump : dumps) {
            try (Session session = connect(dump.database())) {
                if (stage(session) != Stage.NOT_STARTED) {
                    continue;
                }
                progress.phase("Restoring the database of " + dump.database());
                checkEmpty(session);
                try (InputStream in = backup.read(dump.part())) {
                    tools.restore(session.database(), in);
                }
                session.run("begin");
                if (dump.database().equals(Database.ACCOUNT_SERVICE)) {
                    session.run("update account_service.backup_state set restoring = " + holdAccounts);
                    // Signs all claims again, so that they also replace newer ones on nodes that survived.
                    session.run("update account_service.account set revision = revision + 1 where state <> 'DELETED'");
                }
                // The backup of an earlier release has no schema registry.
                if (dump.database().equals(Database.CONTROL_PLANE)
                        && session.holds("select to_regproc('control_plane.skip_schema_ids') is not null")) {
                    session.run("select control_plane.skip_schema_ids()");
                }
                // Billing notices a restore by itself, but needs this for the backup of an earlier release.
                if (dump.database().equals(Database.BILLING)
                        && session.holds("select to_regclass('billing.invoice_counter') is not null")) {
                    session.run("comment on table billing.invoice_counter is 'restored " + UUID.randomUUID() + "'");
                }
                mark(session, Stage.DATABASES_RESTORED);
                session.run("commit");
                session.run("analyze");
            }
        }
    }

    public boolean hasBilling() {
        return dumps.stream().anyMatch(dump -> dump.database().equals(Database.BILLING));
    }

    public Trial trial() {
        return new Trial(databases.get(Database.ACCOUNT_SERVICE), databases.get(Database.CONTROL_PLANE));
    }

    public void markStreamsStarted() {
        try (Session session = connect(Database.ACCOUNT_SERVICE)) {
            mark(session, Stage.STREAMS_STARTED);
        }
    }

    private void mark(Session session, Stage stage) {
        comment(session, MARK + backup.id() + " " + stage);
    }

    private static void comment(Session session, String text) {
        session.run(session.value("select format('comment on database %I is %L', current_database(), ?::text)", text));
    }

    /** The control plane knows a deleted stream by its creation time, which a restore changes. */
    public void followCreationTimes(Map<Manifest.StreamCopy, String> created) {
        try (Session session = connect(Database.CONTROL_PLANE)) {
            Set<String> deleted = new HashSet<>(session.run(
                    "select account_id || ' ' || name from control_plane.stream_record where deleted_at is not null"));
            for (Manifest.StreamCopy stream : created.keySet()) {
                if (deleted.contains(stream.account() + " " + stream.name())) {
                    session.run(
                            "update control_plane.stream_record set created = ? where account_id = ? and name = ? and created = ?",
                            created.get(stream),
                            stream.account(),
                            stream.name(),
                            stream.created());
                }
            }
        }
    }

    /** Removes the marks. From now on the databases count as not empty. */
    public void finish() {
        for (Dump dump : dumps) {
            try (Session session = connect(dump.database())) {
                comment(session, null);
            }
        }
    }

    private Session connect(String service) {
        return databases.get(service).connect();
    }
}

package io.penstock.admin.backup.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Settings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs pg_dump and pg_restore. A dump passes through pipes and never lies on a disk unencrypted. */
public final class PostgresTools {
    static final String DUMP = "pg_dump";
    static final String RESTORE = "pg_restore";

    private static final Pattern VERSION = Pattern.compile("\\(PostgreSQL\\) (\\d+)");
    private static final int MAX_ERROR_BYTES = 2000;

    /** From this version on, the tools set {@code transaction_timeout}, which older servers refuse. */
    private static final int TRANSACTION_TIMEOUT_SINCE = 17;

    private final Optional<Path> folder;

    private interface Pipe {
        void connect(Process process) throws IOException;
    }

    public PostgresTools(Settings settings) {
        this.folder = settings.path("postgres.bin");
    }

    /** Whether this pg_restore can load a dump into a server. */
    static boolean restoresInto(int tool, int server) {
        return tool < TRANSACTION_TIMEOUT_SINCE || server >= TRANSACTION_TIMEOUT_SINCE;
    }

    /** Refuses dumps that the installed pg_restore cannot read. */
    public void requireReadable(List<Manifest.Dump> dumps) {
        int needed = dumps.stream().mapToInt(Manifest.Dump::tool).max().orElse(0);
        int has = majorVersion(RESTORE);
        if (has < needed) {
            throw tooOld(RESTORE, has, needed);
        }
    }

    static AdminException tooOld(String tool, int has, int needed) {
        return new AdminException(
                "%s has version %d, but %d or later is needed. Install it, and set postgres.bin to its folder."
                        .formatted(tool, has, needed));
    }

    int majorVersion(String tool) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            run(
                    tool,
                    List.of("--version"),
                    Map.of(),
                    process -> process.getInputStream().transferTo(out));
        } catch (IOException e) {
            throw new AdminException(
                    tool + " cannot be run. Install PostgreSQL's client programs in the server's version,"
                            + " and set postgres.bin unless they are on the PATH. " + e.getMessage(),
                    e);
        }
        Matcher version = VERSION.matcher(out.toString(UTF_8));
        if (!version.find()) {
            throw new AdminException(tool + " --version names no version of PostgreSQL");
        }
        return Integer.parseInt(version.group(1));
    }

    void dump(Database database, String snapshot, OutputStream out) throws IOException {
        run(
                DUMP,
                List.of("--format=custom", "--no-password", "--snapshot=" + snapshot, "--dbname=" + database.url()),
                login(database),
                process -> process.getInputStream().transferTo(out));
    }

    /** One transaction, so a failure leaves the database as it was. {@code --clean} replaces an empty schema. */
    void restore(Database database, InputStream dump) throws IOException {
        run(
                RESTORE,
                List.of(
                        "--single-transaction",
                        "--clean",
                        "--if-exists",
                        "--no-password",
                        "--dbname=" + database.url()),
                login(database),
                process -> feed(dump, process.getOutputStream()));
    }

    private static void feed(InputStream dump, OutputStream pipe) throws IOException {
        byte[] buffer = new byte[64 << 10];
        int read;
        do {
            read = dump.read(buffer);
            try {
                if (read < 0) {
                    pipe.close();
                } else {
                    pipe.write(buffer, 0, read);
                }
            } catch (IOException closed) {
                // pg_restore has ended, and its exit code and messages say why.
                return;
            }
        } while (read >= 0);
    }

    private static Map<String, String> login(Database database) {
        return Map.of("PGUSER", database.user(), "PGPASSWORD", database.password(), "PGCONNECT_TIMEOUT", "30");
    }

    private void run(String tool, List<String> arguments, Map<String, String> variables, Pipe pipe) throws IOException {
        List<String> command = new ArrayList<>(arguments);
        command.addFirst(folder.map(bin -> bin.resolve(tool).toString()).orElse(tool));
        ProcessBuilder builder = new ProcessBuilder(command);
        // PGHOSTADDR or PGSERVICE could send the tool to another server than the one that was checked.
        builder.environment().keySet().removeIf(name -> name.startsWith("PG") || name.startsWith("PENSTOCK_"));
        builder.environment().putAll(variables);
        Process process = builder.start();
        try {
            FutureTask<String> errors = new FutureTask<>(() -> beginning(process.getErrorStream()));
            Thread.ofPlatform().daemon().start(errors);
            pipe.connect(process);
            if (process.waitFor() != 0) {
                throw new IOException(tool + " failed: " + errors.get());
            }
        } catch (ExecutionException e) {
            throw new IOException(tool + " failed with code " + process.exitValue(), e);
        } catch (InterruptedException e) {
            throw AdminException.interrupted(e);
        } finally {
            process.destroyForcibly();
        }
    }

    private static String beginning(InputStream errors) throws IOException {
        String text = new String(errors.readNBytes(MAX_ERROR_BYTES), UTF_8).strip();
        errors.transferTo(OutputStream.nullOutputStream());
        return text;
    }
}

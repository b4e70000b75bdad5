package io.penstock.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** With {@code PENSTOCK_TEST_PGBOUNCER} set to the program's path, puts a default PgBouncer before a test's PostgreSQL. */
public final class PgBouncer {
    private PgBouncer() {}

    /** Returns the URL for a service. A PgBouncer runs until this JVM ends. */
    public static String jdbcUrl(int postgresPort, String... roles) throws IOException {
        String program = System.getenv("PENSTOCK_TEST_PGBOUNCER");
        return "jdbc:postgresql://127.0.0.1:" + (program == null ? postgresPort : start(program, postgresPort, roles))
                + "/postgres";
    }

    private static int start(String program, int postgresPort, String... roles) throws IOException {
        int port = FreePorts.take(1).getFirst();
        Path folder = Files.createDirectories(Path.of("target", "pgbouncer-" + port));
        Files.writeString(
                folder.resolve("users"),
                Stream.of(roles).map(role -> "\"" + role + "\" \"\"\n").collect(Collectors.joining()));
        // PgBouncer refuses to run as root.
        String user = "root".equals(System.getProperty("user.name")) ? "user = nobody" : "";
        Files.writeString(folder.resolve("pgbouncer.ini"), """
                [databases]
                * = host=127.0.0.1 port=%s
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %s
                unix_socket_dir =
                auth_type = trust
                auth_file = users
                %s
                """.formatted(postgresPort, port, user));
        Path log = folder.resolve("log");
        Process process = new ProcessBuilder(program, "pgbouncer.ini")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        for (int polls = 0; !Files.readString(log).contains("process up"); polls++) {
            if (!process.isAlive() || polls == 600) {
                throw new IOException("PgBouncer did not start: " + Files.readString(log));
            }
            LockSupport.parkNanos(100_000_000);
        }
        return port;
    }
}

package io.penstock.admin.backup.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Settings;
import io.penstock.admin.support.Trust;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One service's database and how to reach it.
 *
 * @param service its name in the settings and in a manifest
 * @param url in the form that libpq reads, without user and password
 */
public record Database(String service, String url, String user, String password) {
    public static final String ACCOUNT_SERVICE = "account-service";
    public static final String CONTROL_PLANE = "control-plane";

    /** In the order in which their snapshots are taken. */
    static final String BILLING = "billing";

    private static final List<String> SERVICES = List.of(ACCOUNT_SERVICE, CONTROL_PLANE, BILLING, "keycloak");

    private static final Pattern URL =
            Pattern.compile("(?:jdbc:)?postgres(?:ql)?://([^/?@\\s]+)(?:/([^/?\\s]*))?(?:\\?(\\S*))?");

    /** The databases that the settings name; account-service's is the first. */
    public static List<Database> all(Settings settings) {
        List<Database> all = new ArrayList<>();
        for (String service : SERVICES) {
            String own = "database." + service + ".";
            Optional<String> url = settings.optional(own + "url");
            if (url.filter("none"::equalsIgnoreCase).isEmpty()) {
                all.add(new Database(
                        service,
                        url(settings, url.isPresent() ? own + "url" : "database.url", service),
                        settings.optional(own + "user").orElseGet(() -> settings.required("database.user")),
                        settings.optional(own + "password")
                                .or(() -> settings.optional("database.password"))
                                .orElse("")));
            } else if (service.equals(ACCOUNT_SERVICE) || service.equals(CONTROL_PLANE)) {
                throw new AdminException(own + "url cannot be none: every backup needs this database");
            }
        }
        return all;
    }

    private static String url(Settings settings, String key, String service) {
        Matcher url = URL.matcher(settings.required(key));
        String query = url.matches() ? Objects.requireNonNullElse(url.group(3), "") : null;
        if (query == null || query.matches("(.*&)?(password|user)=.*")) {
            throw new AdminException(key + " must look like postgresql://host:5432?sslmode=verify-full."
                    + " Put the login into database.user and database.password.");
        }
        String name = Objects.requireNonNullElse(url.group(2), "");
        if (!name.isEmpty() && key.equals("database.url")) {
            throw new AdminException("database.url is for all four databases and must name none."
                    + " For another name set database." + service + ".url and the like.");
        }
        Optional<Path> ca = Trust.caFile(settings);
        if (ca.isPresent() && query.contains("sslmode=verify") && !query.contains("sslrootcert=")) {
            query += "&sslrootcert="
                    + URLEncoder.encode(ca.get().toAbsolutePath().toString(), UTF_8)
                            .replace("+", "%20");
        }
        return "postgresql://" + url.group(1) + "/" + (name.isEmpty() ? service.replace('-', '_') : name)
                + (query.isEmpty() ? "" : "?" + query);
    }

    /** The session has no time limits, because it may wait for a long dump. */
    Session connect() {
        Properties properties = new Properties();
        properties.setProperty("user", user);
        properties.setProperty("password", password);
        properties.setProperty("ApplicationName", "penstock-admin");
        properties.setProperty("tcpKeepAlive", "true");
        // Values are compared as the text that the server sends.
        properties.setProperty("binaryTransfer", "false");
        Connection connection;
        try {
            connection = DriverManager.getConnection("jdbc:" + url, properties);
        } catch (SQLException e) {
            throw new AdminException(this + " cannot be reached: " + e.getMessage(), e);
        }
        Session session = new Session(this, connection);
        session.run("select set_config(name, '0', false) from pg_settings where name in ('statement_timeout',"
                + " 'idle_in_transaction_session_timeout', 'idle_session_timeout', 'transaction_timeout')");
        return session;
    }

    @Override
    public String toString() {
        return "the database of " + service + " (" + url.replaceAll("\\?.*", "") + ")";
    }
}

package io.penstock.server.config;

import io.penstock.awsrole.AwsRole;
import io.penstock.broker.tls.PemFiles;
import io.penstock.protocol.Durations;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.value.BlockReader;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Reads {@code jetstream.archive}. */
final class ArchiveReader extends BlockReader {
    private static final List<String> REQUIRED = List.of("endpoint", "bucket", "access_key", "secret_key");
    private static final List<String> REQUIRED_WITH_ROLE = List.of("endpoint", "bucket");
    private static final Set<String> OPTIONAL = Set.of("dir", "prefix", "region", "session_token", "role", "ca_file");
    private static final String NAME = "\\w[\\w.-]*";
    private static final String PRINTABLE = "\\p{Graph}*";
    private static final Duration MAX_GRACE = Duration.ofDays(30);

    private final Map<String, ConfigValue> values = new HashMap<>();

    /** Null unless set, as is the next. */
    private Duration grace;

    private List<String> adopt;

    private ArchiveReader(Problems problems) {
        super(problems);
    }

    static ArchiveSettings read(ConfigValue value, Problems problems) throws ConfigException {
        ArchiveReader reader = new ArchiveReader(problems);
        reader.readAll(Values.block("archive", value));
        return new ArchiveSettings(
                reader.place(value),
                Objects.requireNonNullElse(reader.grace, ArchiveSettings.DEFAULT.grace()),
                Objects.requireNonNullElse(reader.adopt, List.of()));
    }

    private ArchiveSettings.Place place(ConfigValue block) throws ConfigException {
        if (values.isEmpty() && (grace != null || adopt != null)) {
            return null;
        }
        return values.containsKey("dir") ? folder() : bucket(block);
    }

    @Override
    protected boolean key(String key, ConfigValue value) throws ConfigException {
        if (key.equals("grace")) {
            grace = grace(value);
        } else if (key.equals("adopt")) {
            adopt = ids(value);
        } else if (REQUIRED.contains(key) || OPTIONAL.contains(key)) {
            values.put(key, value);
        } else {
            return false;
        }
        return true;
    }

    /** A number is refused, because the file's syntax reads an unquoted {@code 15m} as 15 million. */
    private static Duration grace(ConfigValue value) throws ConfigException {
        String rule = "archive grace must be a quoted duration from \"0s\" to \"30d\"";
        try {
            Duration period = value instanceof ConfigValue.Text text ? Durations.parseTyped(text.value()) : null;
            if (period != null && period.compareTo(MAX_GRACE) <= 0) {
                return period;
            }
        } catch (IllegalArgumentException e) {
            throw new ConfigException(value.position(), rule + ": " + e.getMessage());
        }
        throw new ConfigException(value.position(), rule);
    }

    private static List<String> ids(ConfigValue value) throws ConfigException {
        if (!(value instanceof ConfigValue.Text text) || !text.value().matches("[\\s,]*(\\p{XDigit}{8}([\\s,]+|$))*")) {
            throw new ConfigException(
                    value.position(), "archive adopt must be the quoted id from the log, or several with commas");
        }
        return Stream.of(text.value().toLowerCase(Locale.ROOT).split("[\\s,]+", -1))
                .filter(id -> !id.isEmpty())
                .toList();
    }

    private ArchiveSettings.Place folder() throws ConfigException {
        if (values.size() > 1) {
            throw invalid("dir", "cannot be combined with the settings of a bucket");
        }
        return new ArchiveSettings.Folder(Path.of(matching("dir", "\\P{Cntrl}+", "must name a folder")));
    }

    private ArchiveSettings.Place bucket(ConfigValue block) throws ConfigException {
        AwsRole role = role();
        for (String key : role == null ? REQUIRED : REQUIRED_WITH_ROLE) {
            if (text(key).isEmpty()) {
                throw new ConfigException(
                        block.position(),
                        "archive has no " + key + "; set either dir, or endpoint and bucket with a role"
                                + " or with access_key and secret_key");
            }
        }
        String prefix = matching("prefix", "/?(" + NAME + "(/|$))*", "must look like \"penstock/eu-1\"")
                .replaceAll("^/|/$", "");
        String region = matching("region", "[\\w-]*", "must look like \"eu-central-1\"");
        return new ArchiveSettings.Bucket(
                endpoint(),
                matching("bucket", NAME, "must be a bucket's name alone; a path in it goes into prefix"),
                prefix.isEmpty() ? "" : prefix + "/",
                region.isEmpty() ? "us-east-1" : region,
                matching("access_key", PRINTABLE, "must be ASCII without spaces"),
                text("secret_key"),
                matching("session_token", PRINTABLE, "must be ASCII without spaces"),
                role,
                authorities());
    }

    /** Null if no role is named, or if a key is set, which takes precedence. */
    private AwsRole role() throws ConfigException {
        try {
            AwsRole role = text("role").isEmpty() ? null : AwsRole.parse(text("role"));
            return text("access_key").isEmpty() && text("secret_key").isEmpty() ? role : null;
        } catch (IllegalArgumentException e) {
            throw invalid("role", e.getMessage());
        }
    }

    private URI endpoint() throws ConfigException {
        String rule = "must look like \"https://host\" or \"https://host:port\"";
        try {
            URI endpoint =
                    new URI(matching("endpoint", "https?://[^/@?#]+/?", rule).replaceAll("/$", ""));
            if (endpoint.getHost() == null || endpoint.getPort() > 0xffff) {
                throw invalid("endpoint", rule);
            }
            return endpoint;
        } catch (URISyntaxException e) {
            throw invalid("endpoint", rule);
        }
    }

    private List<X509Certificate> authorities() throws ConfigException {
        try {
            return text("ca_file").isEmpty() ? List.of() : PemFiles.authorities(Path.of(text("ca_file")));
        } catch (IllegalArgumentException e) {
            throw invalid("ca_file", "cannot be used: " + e.getMessage());
        }
    }

    /** Strips the newline that a secret from a file often has. */
    private String text(String key) throws ConfigException {
        return switch (values.get(key)) {
            case null -> "";
            case ConfigValue.Text text -> text.value().strip();
            default -> throw invalid(key, "must be a string; put it in quotes");
        };
    }

    private String matching(String key, String pattern, String rule) throws ConfigException {
        String text = text(key);
        if (!text.matches(pattern)) {
            throw invalid(key, rule);
        }
        return text;
    }

    private ConfigException invalid(String key, String rule) {
        return new ConfigException(values.get(key).position(), "archive " + key + " " + rule);
    }
}

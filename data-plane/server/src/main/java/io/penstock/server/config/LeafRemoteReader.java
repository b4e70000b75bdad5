package io.penstock.server.config;

import io.penstock.broker.AccountRegistry;
import io.penstock.broker.leaf.LeafCompression;
import io.penstock.broker.leaf.LeafRemote;
import io.penstock.broker.leaf.LeafUrl;
import io.penstock.broker.tls.TlsOptions;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyException;
import io.penstock.claims.NKeys;
import io.penstock.protocol.Subjects;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.value.BlockReader;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Reads one entry of {@code leafnodes.remotes}. */
final class LeafRemoteReader extends BlockReader {
    private static final Map<String, LeafRemote.Flag> FLAGS = Map.ofEntries(
            Map.entry("hub", LeafRemote.Flag.HUB),
            Map.entry("no_randomize", LeafRemote.Flag.NO_RANDOMIZE),
            Map.entry("dont_randomize", LeafRemote.Flag.NO_RANDOMIZE),
            Map.entry("ws_compress", LeafRemote.Flag.WS_COMPRESSION),
            Map.entry("ws_compression", LeafRemote.Flag.WS_COMPRESSION),
            Map.entry("websocket_compress", LeafRemote.Flag.WS_COMPRESSION),
            Map.entry("websocket_compression", LeafRemote.Flag.WS_COMPRESSION),
            Map.entry("ws_no_masking", LeafRemote.Flag.WS_NO_MASKING),
            Map.entry("websocket_no_masking", LeafRemote.Flag.WS_NO_MASKING),
            Map.entry("isolate", LeafRemote.Flag.ISOLATE),
            Map.entry("isolate_leafnode_interest", LeafRemote.Flag.ISOLATE),
            Map.entry("request_isolation", LeafRemote.Flag.REQUEST_ISOLATION),
            Map.entry("ignore_discovered_servers", LeafRemote.Flag.IGNORE_DISCOVERED_SERVERS));

    private final List<LeafUrl> urls = new ArrayList<>();
    private final Set<LeafRemote.Flag> flags = new HashSet<>();
    private String account = AccountRegistry.GLOBAL;
    private Path credentials;
    private String seed;
    private TlsOptions tls;
    private List<String> denyImports = List.of();
    private List<String> denyExports = List.of();
    private LeafCompression compression = LeafCompression.DEFAULT;
    private Duration firstInfoTimeout = LeafRemote.DEFAULT_INFO_TIMEOUT;
    private Duration dialTimeout;
    private boolean disabled;

    private LeafRemoteReader(Problems problems, Duration dialTimeout) {
        super(problems);
        this.dialTimeout = dialTimeout;
    }

    static void read(ConfigValue value, LeafReader.Draft draft, Problems problems) throws ConfigException {
        LeafRemoteReader reader = new LeafRemoteReader(problems, draft.dialTimeout);
        ConfigValue.Block block = Values.block("remote leafnode entry", value);
        reader.readAll(block);
        LeafRemote remote = reader.build();
        if (remote.urls().isEmpty()) {
            problems.error(value.position(), "a leaf node remote needs a valid 'url' or 'urls'");
        } else if (remote.urls().stream().map(LeafUrl::webSocket).distinct().count() > 1) {
            problems.error(
                    value.position(),
                    "remote leaf node configuration cannot have a mix of websocket and non-websocket urls");
        } else if (remote.credentials() != null && remote.seed() != null) {
            problems.error(value.position(), "a leaf node remote takes either 'credentials' or 'nkey'");
        } else if (!reader.disabled && draft.remotes.stream().anyMatch(other -> isSame(remote, other))) {
            problems.error(value.position(), "duplicate remote " + remote);
        } else if (!reader.disabled) {
            draft.remotes.add(remote);
        }
    }

    private static boolean isSame(LeafRemote one, LeafRemote other) {
        return one.urls().equals(other.urls())
                && one.account().equals(other.account())
                && Objects.equals(one.credentials(), other.credentials())
                && Objects.equals(one.seed(), other.seed());
    }

    private LeafRemote build() {
        return new LeafRemote(
                urls,
                account,
                credentials,
                seed,
                tls,
                denyImports,
                denyExports,
                compression,
                firstInfoTimeout,
                dialTimeout,
                flags);
    }

    @Override
    protected boolean key(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "url", "urls" -> urls(value);
            case "account", "local" -> account = Values.text(value);
            case "creds", "credentials" -> credentials = credentials(value);
            case "nkey", "seed" -> seed = seed(value);
            case "tls" -> tls = TlsReader.readOfRemote(value, problems);
            case "deny_import", "deny_imports" -> denyImports = subjects(value);
            case "deny_export", "deny_exports" -> denyExports = subjects(value);
            case "compression" -> compression = CompressionReader.ofLeaves(value, problems);
            case "first_info_timeout" -> firstInfoTimeout = LeafReader.positive(key, value);
            case "dial_timeout" -> dialTimeout = LeafReader.positive(key, value);
            case "disabled" -> disabled = Values.flag(value);
            case "jetstream_cluster_migrate", "js_cluster_migrate" -> {
                if (!(value instanceof ConfigValue.Flag flag) || flag.value()) {
                    problems.unavailable(key, value, "moving JetStream leaders away from a node without its link is");
                }
            }
            case "proxy" -> problems.unavailable(key, value, "dialling through an HTTP proxy is");
            default -> {
                if (FLAGS.containsKey(key) && Values.flag(value)) {
                    flags.add(FLAGS.get(key));
                }
                return FLAGS.containsKey(key);
            }
        }
        return true;
    }

    private void urls(ConfigValue value) throws ConfigException {
        for (String url : Values.texts(value)) {
            try {
                urls.add(LeafUrl.parse(url));
            } catch (IllegalArgumentException e) {
                throw new ConfigException(value.position(), e.getMessage());
            }
        }
    }

    /** The file is read at each attempt, so it may be renewed, or written after the start. */
    private Path credentials(ConfigValue value) throws ConfigException {
        String text = Values.text(value);
        Path file = Path.of(text.startsWith("~/") ? System.getProperty("user.home") + text.substring(1) : text);
        if (!Files.isReadable(file)) {
            problems.warn(value.position(), "the credentials file " + file + " cannot be read");
        }
        return file;
    }

    private static String seed(ConfigValue value) throws ConfigException {
        String seed = Values.text(value).strip();
        try {
            if (NKeys.seedType(seed.getBytes(StandardCharsets.US_ASCII)) == KeyType.USER) {
                return seed;
            }
            throw new ConfigException(value.position(), "Not a valid nkey: the seed is not that of a user");
        } catch (NKeyException _) {
            throw new ConfigException(
                    value.position(), "Not a valid nkey: a remote needs the seed, which begins with SU");
        }
    }

    private static List<String> subjects(ConfigValue value) throws ConfigException {
        List<String> subjects = Values.texts(value);
        for (String subject : subjects) {
            if (!Subjects.isValidPattern(subject)) {
                throw new ConfigException(value.position(), "subject \"" + subject + "\" is not a valid subject");
            }
        }
        return subjects.stream().map(Subjects::fromUtf8).toList();
    }
}

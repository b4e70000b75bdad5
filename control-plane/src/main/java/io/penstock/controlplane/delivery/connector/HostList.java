package io.penstock.controlplane.delivery.connector;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads addresses as people paste them. Errors never quote an address, because it may contain a password. Pure. */
enum HostList {
    KAFKA(
            "kafka",
            "bootstrap_servers",
            Map.of("plaintext", false, "sasl_plaintext", false, "ssl", true, "sasl_ssl", true, "kafka+ssl", true)),
    RABBITMQ("rabbitmq", "hosts", Map.of("amqp", false, "amqps", true));

    static final int MAX_HOSTS = 16;

    private static final int MAX_CHARACTERS = 8_192;
    private static final int MAX_PORT = 65_535;
    private static final Pattern SEPARATORS = Pattern.compile("[\\s\\h,;\"'\\x{FEFF}]+");

    /** The name of the property, variable, YAML or JSON key, or command-line option that was copied with the list. */
    private static final Pattern SETTING = Pattern.compile("(?i)\\A[\\s\\h\\x{FEFF}]*+(?:export +|- +)?[\"']?(?:"
            + "[\\w.-]++\\h*="
            + "|(?:[\\w.-]*?(?:servers|brokers|hosts|addresses|ur[il]))[\"']?:(?!\\d+(?![\\w.-]))"
            + "|--?[a-z][\\w-]* )");

    /** Brackets round a whole list, as in YAML and in the logs of Kafka's clients, but not round an IPv6 address. */
    private static final Pattern BRACKETS =
            Pattern.compile("(?s)\\A\\s*+\\[(?![0-9A-Fa-f]*:[0-9A-Fa-f]*:)(.*)]\\s*+\\z");

    private static final Pattern ADDRESS = Pattern.compile(
            "(?:(?<scheme>[\\w+]+)://(?:(?<user>[^:/]*)(?::(?<password>.*))?@)?)?"
                    + "(?<host>\\w[\\w.-]{0,252}|\\[[0-9A-Fa-f:.]{2,45}])(?::(?<port>\\d{1,5}))?(?:/(?<path>[^/?#@]*))?");

    private final String section;
    private final String name;

    @SuppressWarnings("ImmutableEnumChecker") // Map.of is immutable.
    private final Map<String, Boolean> tlsByScheme;

    HostList(String section, String name, Map<String, Boolean> tlsByScheme) {
        this.section = section;
        this.name = name;
        this.tlsByScheme = tlsByScheme;
    }

    /** The addresses as {@code host:port}, without repeats. */
    List<String> hosts(List<String> entries, boolean tls) {
        String usualPort = switch (this) {
            case KAFKA -> "9092";
            case RABBITMQ -> tls ? "5671" : "5672";
        };
        List<String> hosts = parse(entries == null ? List.of() : entries).stream()
                .map(address -> address.group("host").toLowerCase(Locale.ROOT) + ":"
                        + Integer.parseInt(Objects.requireNonNullElse(address.group("port"), usualPort)))
                .distinct()
                .toList();
        check(!hosts.isEmpty() && hosts.size() <= MAX_HOSTS, "1 to " + MAX_HOSTS + " addresses are required");
        return hosts;
    }

    /** Copies the TLS setting, login and virtual host of the request's URLs into their own fields. */
    void expand(ObjectNode request) {
        for (Matcher address : parse(request.path(section)
                .path(name)
                .valueStream()
                .map(JsonNode::textValue)
                .toList())) {
            Boolean tls = tlsByScheme.get(scheme(address));
            if (tls != null) {
                imply(request, "tls", "enabled", request.booleanNode(tls));
            }
            implyDecoded(request, section, "username", address.group("user"));
            implyDecoded(request, "secrets", "password", address.group("password"));
            implyDecoded(request, section, "vhost", address.group("path"));
        }
    }

    /** Sets a field to what an address says, and refuses a request that says otherwise. */
    static void imply(ObjectNode request, String section, String name, JsonNode value) {
        String given = request.path(section).path(name).asText("");
        boolean unset = given.isBlank() || (name.equals("vhost") && given.equals("/"));
        Fields.check(
                unset || given.equals(value.asText()),
                section + "." + name,
                "it contradicts the URL; change one of them");
        request.withObjectProperty(section).set(name, value);
    }

    private void implyDecoded(ObjectNode request, String target, String field, String encoded) {
        if (encoded != null && !encoded.isEmpty()) {
            check(!encoded.matches(".*%(?!\\p{XDigit}{2}).*"), "write % in a URL as %25");
            imply(
                    request,
                    target,
                    field,
                    request.textNode(URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8)));
        }
    }

    private List<Matcher> parse(List<String> entries) {
        String text = entries.stream().filter(Objects::nonNull).collect(Collectors.joining(","));
        check(text.length() <= MAX_CHARACTERS, "at most " + MAX_CHARACTERS + " characters");
        List<Matcher> addresses = new ArrayList<>();
        String list = BRACKETS.matcher(SETTING.matcher(text).replaceFirst("")).replaceFirst("$1");
        for (String word : SEPARATORS.split(list, -1)) {
            // Brackets, dashes and backslashes are what remains of a JSON or YAML list, or of a continued line.
            if (!word.matches("[-\\[\\]\\\\]?")) {
                addresses.add(address(word, "address " + (addresses.size() + 1)));
            }
        }
        return addresses;
    }

    private Matcher address(String word, String label) {
        Matcher address = ADDRESS.matcher(word);
        check(
                address.matches(),
                label
                        + " is neither host:port nor a URL without a query; put an IPv6 address in brackets, and percent-encode a password");
        String scheme = scheme(address);
        check(
                List.of("", "tcp", section).contains(scheme) || tlsByScheme.containsKey(scheme),
                label + " has an unknown scheme; leave it out or use "
                        + String.join(", ", new TreeSet<>(tlsByScheme.keySet())));
        int port = address.group("port") == null ? 1 : Integer.parseInt(address.group("port"));
        check(port >= 1 && port <= MAX_PORT, label + " needs a port from 1 to " + MAX_PORT);
        check(!address.group("host").matches("\\d+"), label + " is only a number; write host:port without spaces");
        check(
                this == RABBITMQ || Fields.stripped(address.group("path")) == null,
                label + " has a path; the topic has its own field");
        return address;
    }

    private static String scheme(Matcher address) {
        return Objects.toString(address.group("scheme"), "").toLowerCase(Locale.ROOT);
    }

    private void check(boolean holds, String reason) {
        Fields.check(holds, section + "." + name, reason);
    }
}

package io.penstock.broker.auth;

import io.penstock.protocol.Subjects;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Fills in the permissions of a scoped signing key for one user.
 *
 * <p>A list entry may hold {@code {{name()}}}, {@code {{subject()}}}, {@code {{account-name()}}}, {@code
 * {{account-subject()}}}, {@code {{tag(key)}}} and {@code {{account-tag(key)}}} anywhere; a tag with several values gives
 * one entry for each, several tags their product. Entries that come out invalid are dropped from allow lists and refuse
 * the user in deny lists, so that a missing tag can only ever narrow what a user may do.
 */
final class ScopeTemplate {
    /** Most entries one list may grow to. */
    static final int MAX_EXPANSIONS = 4096;

    /** Most characters written for one tenant-signed user, partial entries included. */
    static final int MAX_TENANT_CHARS = 1024 * 1024;

    /** The same for any other user. */
    static final int MAX_CHARS = 16 * MAX_TENANT_CHARS;

    /** What each partial entry counts as beyond its text. */
    private static final int ENTRY_CHARS = 16;

    private static final Pattern NOT_LITERAL = Pattern.compile("[.*>\\p{javaWhitespace}]");
    private static final Pattern RESERVED_PREFIX = Pattern.compile("\\$.*|_INBOX.*|_G?R_");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{([^{}]*)}}");

    /**
     * What the placeholders stand for.
     *
     * @param user public key of the user
     * @param tags the user's tags, {@code key:value} in lower case
     * @param account public key of the account
     */
    record Values(
            String name,
            String user,
            List<String> tags,
            String accountName,
            String account,
            List<String> accountTags) {}

    private final Values values;
    private final boolean tenantSigned;
    private final Map<String, List<String>> userTags = new HashMap<>();
    private long written;

    private ScopeTemplate(Values values, boolean tenantSigned) {
        this.tenantSigned = tenantSigned;
        this.values = values;
    }

    /**
     * The template's permissions for one user.
     *
     * @throws RefusedException when a deny entry cannot be filled in, a placeholder is unknown, or a list grows too long
     */
    static PermissionsConfig expand(PermissionsConfig template, Values values) throws RefusedException {
        return expandWith(template, new ScopeTemplate(values, false));
    }

    /**
     * Like {@link #expand}, for a user of a tenant-held key. Its name and tags often come from an end user, so each value
     * must be one literal token: {@code *} or {@code alice.x} would reach into the subjects of {@code alice}.
     */
    static PermissionsConfig expandForTenant(PermissionsConfig template, Values values) throws RefusedException {
        return expandWith(template, new ScopeTemplate(values, true));
    }

    private static PermissionsConfig expandWith(PermissionsConfig template, ScopeTemplate filler)
            throws RefusedException {
        List<String> publishAllow = filler.fill(template.publishAllow(), false);
        List<String> publishDeny = filler.fill(template.publishDeny(), true);
        List<String> subscribeAllow = filler.fill(template.subscribeAllow(), false);
        List<String> subscribeDeny = filler.fill(template.subscribeDeny(), true);
        return new PermissionsConfig(
                publishAllow,
                closeIfEmptied(template.publishAllow(), publishAllow, publishDeny),
                subscribeAllow,
                closeIfEmptied(template.subscribeAllow(), subscribeAllow, subscribeDeny),
                template.responses());
    }

    // An empty allow list means "everything": one that was emptied here must mean "nothing".
    private static List<String> closeIfEmptied(List<String> before, List<String> after, List<String> deny) {
        if (before.isEmpty() || !after.isEmpty()) {
            return deny;
        }
        List<String> closed = new ArrayList<>(deny);
        closed.add(">");
        return closed;
    }

    private List<String> fill(List<String> entries, boolean deny) throws RefusedException {
        if (entries.stream().noneMatch(entry -> PLACEHOLDER.matcher(entry).find())) {
            return entries;
        }
        List<String> filled = new ArrayList<>();
        for (String entry : entries) {
            for (String candidate : expandEntry(entry, deny, MAX_EXPANSIONS - filled.size())) {
                if (isValidEntry(candidate)) {
                    filled.add(candidate);
                } else if (deny) {
                    throw new RefusedException("deny entry \"" + entry + "\" gives the invalid subject \"" + candidate
                            + "\" for user " + values.user());
                }
            }
        }
        return filled;
    }

    private List<String> expandEntry(String entry, boolean deny, int room) throws RefusedException {
        List<StringBuilder> products = List.of(new StringBuilder());
        Matcher matcher = PLACEHOLDER.matcher(entry);
        int copied = 0;
        while (matcher.find()) {
            String literal = entry.substring(copied, matcher.start());
            List<String> replacements = resolve(entry, matcher.group(1).trim());
            if (tenantSigned && matcher.start() == 0) {
                requireOrdinaryPrefix(entry, replacements);
            }
            if (replacements.isEmpty()) {
                if (deny) {
                    throw new RefusedException(
                            "deny entry \"" + entry + "\" names a tag that user " + values.user() + " does not have");
                }
                return List.of();
            }
            if ((long) products.size() * replacements.size() > room) {
                throw new RefusedException("entry \"" + entry + "\" gives more than " + MAX_EXPANSIONS + " subjects");
            }
            List<StringBuilder> next = new ArrayList<>(products.size() * replacements.size());
            for (StringBuilder product : products) {
                for (String replacement : replacements) {
                    count(product.length() + literal.length() + replacement.length());
                    next.add(new StringBuilder(product).append(literal).append(replacement));
                }
            }
            products = next;
            copied = matcher.end();
        }
        if (products.size() > room) {
            throw new RefusedException("more than " + MAX_EXPANSIONS + " subjects in one list");
        }
        String tail = entry.substring(copied);
        count(products.size() * tail.length());
        return products.stream().map(product -> product.append(tail).toString()).toList();
    }

    /** A user called {@code _INBOX} or {@code $JS} would otherwise get all replies or the JetStream API. */
    private void requireOrdinaryPrefix(String entry, List<String> prefixes) throws RefusedException {
        if (prefixes.stream().anyMatch(RESERVED_PREFIX.asMatchPredicate())) {
            throw new RefusedException("user " + values.user() + " has a name or tag that gives \"" + entry
                    + "\" a reserved prefix, such as $ or _INBOX");
        }
    }

    private void count(int chars) throws RefusedException {
        written += (long) ENTRY_CHARS + chars;
        int most = tenantSigned ? MAX_TENANT_CHARS : MAX_CHARS;
        if (written > most) {
            throw new RefusedException("user " + values.user() + " has tags that fill its template with more than "
                    + most + " characters");
        }
    }

    private List<String> literal(String call, List<String> given) throws RefusedException {
        if (!tenantSigned) {
            return given;
        }
        List<String> tokens = new ArrayList<>(given.size());
        for (String value : given) {
            tokens.add(token(call, value));
        }
        return tokens;
    }

    /**
     * The dots of a mail address become {@code //}, as in an MQTT topic. Otherwise the subjects of {@code a@b.co} would
     * cover those of {@code a@b.co.uk}. No two values give the same token.
     */
    private String token(String call, String value) throws RefusedException {
        boolean mail = value.contains("@");
        String token = mail ? value.replace(".", "//") : value;
        if (mail && value.contains("/") && token.contains("//")) {
            throw new RefusedException(
                    "user " + values.user() + " has a slash in its mail address for {{" + call + "}}");
        }
        if (NOT_LITERAL.matcher(token).find()) {
            throw new RefusedException("user " + values.user()
                    + " has a blank, a wildcard, or a dot outside a mail address in its value for {{" + call + "}}");
        }
        return token;
    }

    private List<String> resolve(String entry, String call) throws RefusedException {
        String lower = call.toLowerCase(Locale.ROOT);
        if (lower.startsWith("tag(") && lower.endsWith(")")) {
            String key = lower.substring("tag(".length(), lower.length() - 1);
            return literal(call, userTags.computeIfAbsent(key, _ -> tagValues(values.tags(), key)));
        }
        if (lower.startsWith("account-tag(") && lower.endsWith(")")) {
            return tagValues(values.accountTags(), lower.substring("account-tag(".length(), lower.length() - 1));
        }
        return switch (lower) {
            case "name()" -> literal(call, List.of(values.name()));
            case "subject()" -> List.of(values.user());
            case "account-name()" -> List.of(values.accountName());
            case "account-subject()" -> List.of(values.account());
            default ->
                throw new RefusedException(
                        "entry \"" + entry + "\" uses the unknown function \"" + call
                                + "\"; known are name(), subject(), account-name(), account-subject(), tag(key), account-tag(key)");
        };
    }

    private static List<String> tagValues(List<String> tags, String key) {
        String prefix = key.trim() + ":";
        return tags.stream()
                .filter(tag -> tag.startsWith(prefix))
                .map(tag -> tag.substring(prefix.length()))
                .toList();
    }

    private static boolean isValidEntry(String entry) {
        int space = entry.indexOf(' ');
        return space < 0
                ? Subjects.isValidPattern(entry)
                : Subjects.isValidPattern(entry.substring(0, space))
                        && Subjects.isValidPattern(entry.substring(space + 1));
    }
}

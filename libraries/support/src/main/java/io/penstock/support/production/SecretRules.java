package io.penstock.support.production;

import io.penstock.protocol.WeakSecrets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds secrets that are guessable or serve two purposes. No message quotes a secret. */
final class SecretRules {
    private static final int KEY_BYTES = 32;

    /** Random bytes have about 30 different values; fewer than this have a chance below one in 10^12. */
    private static final int LEAST_DISTINCT_BYTES = 16;

    private static final List<String> KEYS = Stream.of(
                    "penstock.session.secret",
                    "penstock.statement.secret",
                    "penstock.statement.billing-secret",
                    "penstock.statement.operator-secret",
                    "penstock.statement.connectors-secret",
                    "penstock.billing.secret",
                    "penstock.account-service.secret")
            .flatMap(key -> Stream.of(key, key + "-alternate"))
            .toList();

    private static final String MIGRATION_PASSWORD = "quarkus.flyway.password";

    private static final List<String> PASSWORDS = List.of(
            "quarkus.datasource.password",
            MIGRATION_PASSWORD,
            "quarkus.oidc.credentials.secret",
            "quarkus.keycloak.admin-client.client-secret",
            "penstock.keycloak.console-secret-alternate",
            "penstock.keycloak.admin-secret-alternate",
            "penstock.keystore.transit.token");

    private SecretRules() {}

    static List<String> problems(Settings settings) {
        List<String> problems = new ArrayList<>();
        Map<String, List<String>> keysByValue = new LinkedHashMap<>();
        for (String key : KEYS) {
            String value = settings.text(key);
            if (!value.isEmpty()) {
                keysByValue.computeIfAbsent(value, _ -> new ArrayList<>()).add(key);
                if (!isRandomKey(value)) {
                    problems.add(key + " is not 32 random bytes in base64; make one with: openssl rand -base64 32");
                }
            }
        }
        for (String key : PASSWORDS) {
            String value = settings.text(key);
            if (!value.isEmpty() && !(key.equals(MIGRATION_PASSWORD) && migratesAsItself(settings))) {
                keysByValue.computeIfAbsent(value, _ -> new ArrayList<>()).add(key);
                WeakSecrets.fault(value).ifPresent(fault -> problems.add(key + " " + fault));
            }
        }
        keysByValue.values().stream()
                .filter(keys -> keys.size() > 1)
                .forEach(keys -> problems.add(String.join(" and ", keys) + " have the same value; give each its own"));
        return problems;
    }

    private static boolean migratesAsItself(Settings settings) {
        return settings.text("quarkus.flyway.username").equals(settings.text("quarkus.datasource.username"));
    }

    private static boolean isRandomKey(String base64) {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException _) {
            return false;
        }
        if (bytes.length != KEY_BYTES) {
            return false;
        }
        boolean text = IntStream.range(0, KEY_BYTES).allMatch(i -> bytes[i] == '\n' || bytes[i] >= ' ');
        long steps = IntStream.range(1, KEY_BYTES)
                .map(i -> (bytes[i] - bytes[i - 1]) & 0xff)
                .distinct()
                .count();
        long values =
                IntStream.range(0, KEY_BYTES).map(i -> bytes[i]).distinct().count();
        return !text && Math.min(steps, values) >= LEAST_DISTINCT_BYTES;
    }
}

package io.penstock.claims;

import io.penstock.protocol.Subjects;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What an account's claims must satisfy. */
final class AccountRules {
    private static final int MAX_INFO_LENGTH = InfoRules.MAX_BYTES;
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{[^{}]*}}");

    private AccountRules() {}

    static ValidationResults validate(AccountClaims claims, Instant now) {
        ValidationResults results = new ValidationResults();
        results.times(claims, now);
        ShareRules.validateImports(claims, now, results);
        ShareRules.validateExports(claims, results);
        claims.limits().validate(results);
        validateCounts(claims, results);
        claims.defaultPermissions().validate(results);
        validateMappings(claims.mappings(), results);
        claims.authorization().validate(results);
        if (claims.trace() != null) {
            claims.trace().validate(results);
        }
        validateSigningKeys(claims, results);
        validateRevocations(claims.revocations(), results);
        if (!Set.of("", "system", "owner").contains(claims.clusterTraffic())) {
            results.error("cluster_traffic must be system or owner, not '" + claims.clusterTraffic() + "'");
        }
        if (claims.description().length() > MAX_INFO_LENGTH || claims.infoUrl().length() > MAX_INFO_LENGTH) {
            results.error("description and info_url may have " + MAX_INFO_LENGTH + " characters");
        }
        InfoRules.validate("the account", claims.description(), claims.infoUrl(), results);
        return results;
    }

    private static void validateCounts(AccountClaims claims, ValidationResults results) {
        AccountLimits limits = claims.limits();
        if (limits.imports() >= 0 && claims.imports().size() > limits.imports()) {
            results.error("the account contains more imports than allowed by the operator");
        }
        if (limits.exports() >= 0 && claims.exports().size() > limits.exports()) {
            results.error("the account contains more exports than allowed by the operator");
        }
        if (limits.imports() < ClaimLimit.UNLIMITED || limits.exports() < ClaimLimit.UNLIMITED) {
            results.unportable("the limits of imports and exports must be -1 or a number from 0");
        }
        if (!limits.wildcardExports()) {
            // nats-io/jwt looks at wildcards only when the number of exports is limited.
            Consumer<String> finding = limits.exports() == ClaimLimit.UNLIMITED ? results::mistake : results::error;
            claims.exports().stream()
                    .filter(export -> Subjects.hasWildcard(export.subject()))
                    .forEach(export -> finding.accept("the account contains wildcard export '" + export.subject()
                            + "' that is not allowed by the operator"));
        }
    }

    private static void validateMappings(Map<String, List<WeightedMapping>> mappings, ValidationResults results) {
        mappings.forEach((source, destinations) -> {
            SubjectRules.validate(source, results);
            Map<String, Integer> totals = new HashMap<>();
            for (WeightedMapping destination : destinations) {
                SubjectRules.validate(destination.subject(), results);
                if (destination.weight() < 0 || destination.weight() > 100) {
                    results.error("mapping '" + source + "' has a weight that is no percentage");
                }
                int _ = totals.merge(destination.cluster(), destination.effectiveWeight(), Integer::sum);
            }
            if (totals.values().stream().anyMatch(total -> total > 100)) {
                results.error("mapping '" + source + "' exceeds 100% among all of its weighted to mappings");
            }
        });
    }

    private static void validateSigningKeys(AccountClaims claims, ValidationResults results) {
        Set<String> seen = new HashSet<>();
        for (SigningKey key : claims.signingKeys()) {
            if (!NKeys.isPublicKey(KeyType.ACCOUNT, key.key())) {
                results.error(
                        "signing key '" + key.key() + "' is not an account public key" + PostQuantum.hint(key.key()));
            }
            if (!seen.add(key.key())) {
                results.mistake("signing key '" + key.key() + "' is listed twice");
            }
            if (key.isScoped()) {
                validateTemplate(key.scope().template(), results);
            }
        }
    }

    /** nats-io/jwt does not look into templates: what is wrong there concerns the users of that key alone. */
    private static void validateTemplate(UserLimits template, ValidationResults results) {
        Permissions given = template.permissions();
        Permissions filled = new Permissions(filled(given.publish()), filled(given.subscribe()), given.responses());
        ValidationResults found = new ValidationResults();
        template.withPermissions(filled).validate(found);
        found.issues().stream()
                .filter(ValidationResults.Issue::blocking)
                .forEach(issue -> results.mistake(issue.description()));
    }

    private static Permissions.Rules filled(Permissions.Rules rules) {
        return new Permissions.Rules(filled(rules.allow()), filled(rules.deny()));
    }

    /** Spaces inside `{{ name() }}` do not part a subject from a queue. */
    private static List<String> filled(List<String> entries) {
        return entries.stream()
                .map(entry -> PLACEHOLDER
                        .matcher(entry)
                        .replaceAll(
                                call -> Matcher.quoteReplacement(call.group().replace(" ", ""))))
                .toList();
    }

    private static void validateRevocations(Map<String, Long> revocations, ValidationResults results) {
        for (String key : revocations.keySet()) {
            if (!key.equals("*") && !NKeys.isPublicKey(KeyType.USER, key)) {
                results.mistake("revocation '" + key + "' is not a user public key" + PostQuantum.hint(key));
            }
        }
    }
}

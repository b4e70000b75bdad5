package io.penstock.claims;

import io.penstock.protocol.Subjects;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** What imports and exports must satisfy within one account's claims. */
final class ShareRules {
    private ShareRules() {}

    static void validateImports(AccountClaims claims, Instant now, ValidationResults results) {
        Map<String, List<String>> servicesByAccount = new LinkedHashMap<>();
        for (Import share : claims.imports()) {
            validateImport(share, claims.subject(), now, results);
            if (share.kind() != ShareKind.SERVICE) {
                continue;
            }
            servicesByAccount
                    .computeIfAbsent(share.account(), _ -> new ArrayList<>())
                    .add(comparedSubject(share));
        }
        servicesByAccount.forEach((account, subjects) -> ShareOverlap.forEachPair(
                subjects,
                (one, other) -> results.unportable("service imports " + pair(subjects.get(one), subjects.get(other))
                        + " from account " + account + " overlap")));
        validateDuplicates(claims.imports(), results);
    }

    /** The subject by which nats-io/jwt compares service imports. */
    private static String comparedSubject(Import share) {
        if (!share.to().isEmpty()) {
            return share.to();
        }
        return share.localSubject().isEmpty() ? share.subject() : ShareOverlap.withWildcards(share.localSubject());
    }

    /** The same local subject twice in a row from one account, which no release has accepted. */
    private static void validateDuplicates(List<Import> imports, ValidationResults results) {
        Map<String, Import> byLocalSubject = new HashMap<>();
        for (Import share : imports) {
            String local = share.localSubject().isEmpty() ? share.subject() : share.localSubject();
            Import previous = share.kind() == ShareKind.SERVICE ? byLocalSubject.put(local, share) : null;
            if (previous == null || !previous.account().equals(share.account())) {
                continue;
            }
            String finding = "duplicate service import subject '" + local + "', previously used in import for account "
                    + previous.account();
            if (ShareOverlap.ofExports(comparedSubject(share), comparedSubject(previous))) {
                results.error(finding);
            } else {
                results.mistake(finding);
            }
        }
    }

    /** In a fixed order, so that a finding reads the same however the claims are sorted. */
    private static String pair(String one, String other) {
        return one.compareTo(other) <= 0 ? "'" + one + "' and '" + other + "'" : pair(other, one);
    }

    private static void validateImport(Import share, String importer, Instant now, ValidationResults results) {
        String what = "import '" + share.subject() + "'";
        if (share.kind() == ShareKind.UNKNOWN) {
            results.error("invalid type of " + what);
        }
        if (share.account().isEmpty()) {
            results.error("account to import from of " + what + " is not specified");
        } else if (!NKeys.isPublicKey(KeyType.ACCOUNT, share.account())) {
            results.mistake("account to import from of " + what + " is not an account public key"
                    + PostQuantum.hint(share.account()));
        }
        SubjectRules.validate(share.subject(), results);
        if (!share.localSubject().isEmpty()) {
            validateLocalSubject(share, results);
        }
        if (share.share() && share.kind() != ShareKind.SERVICE) {
            results.error("sharing information is only valid for services, not for " + what);
        }
        if (share.allowTrace() && share.kind() != ShareKind.STREAM) {
            results.error("allow_trace is only valid for stream imports, not for " + what);
        }
        if (!share.token().isEmpty()) {
            validateActivation(share, importer, now, results);
        }
    }

    private static void validateLocalSubject(Import share, ValidationResults results) {
        String local = share.localSubject();
        if (!share.to().isEmpty()) {
            results.error("local_subject replaces to; import '" + share.subject() + "' has both");
        }
        SubjectRules.validate(local, results);
        if (Subjects.endsInFullWildcard(share.subject()) != Subjects.endsInFullWildcard(local)) {
            results.error("both, subject and local_subject, need to end with > or none: '" + local + "'");
        }
        int references = Subjects.tokenWildcards(local);
        int wildcards = Subjects.tokenWildcards(share.subject());
        for (String token : local.split("\\.", -1)) {
            OptionalLong reference = SubjectRules.reference(token);
            if (reference.isPresent()) {
                references++;
                if (reference.getAsLong() > wildcards) {
                    results.error("reference " + token + " in '" + local + "' reference * in '" + share.subject()
                            + "' that do not exist");
                }
            }
        }
        if (references != wildcards) {
            results.error("local_subject '" + local + "' must use every wildcard of '" + share.subject() + "' once");
        }
    }

    private static void validateActivation(Import share, String importer, Instant now, ValidationResults results) {
        String what = "import '" + share.subject() + "'";
        if (!(decodeActivation(share.token()) instanceof ActivationClaims activation)) {
            results.error(what + " contains an invalid activation token");
            return;
        }
        if (!activation.exporter().equals(share.account())
                && !activation.issuer().equals(share.account())) {
            results.error("activation token doesn't match account of " + what);
        }
        if (!activation.subject().equals(importer)) {
            results.error("activation token doesn't match account it is being included in, " + what);
        }
        if (activation.kind() != share.kind()) {
            results.error("mismatch between token import type and type of " + what);
        }
        String subject = share.kind() == ShareKind.SERVICE && !share.to().isEmpty() ? share.to() : share.subject();
        if (!SubjectRules.isContainedIn(subject, activation.importSubject())) {
            results.error("activation token import subject '" + activation.importSubject() + "' doesn't match " + what);
        }
        // An expired activation disables the import, not the account: its clock findings are not ours.
        for (ValidationResults.Issue issue : activation.validate(now).issues()) {
            if (!issue.timeCheck()) {
                results.error(issue.description() + " in the activation of " + what);
            }
        }
    }

    private static Claims decodeActivation(String token) {
        try {
            return JwtDecoder.decode(token);
        } catch (InvalidTokenException e) {
            return null;
        }
    }

    static void validateExports(AccountClaims claims, ValidationResults results) {
        List<Export> exports = claims.exports();
        for (Export export : exports) {
            validateExport(export, results);
        }
        for (ShareKind kind : ShareKind.values()) {
            List<Export> same =
                    exports.stream().filter(export -> export.kind() == kind).toList();
            ShareOverlap.forEachPair(
                    same.stream().map(Export::subject).toList(),
                    (one, other) -> overlap(same.get(one), same.get(other), results));
        }
    }

    /** An earlier release signed nested stream exports, and services such as `*.*` beside `a.>`. */
    private static void overlap(Export one, Export other, ValidationResults results) {
        boolean nested = covers(one.subject(), other.subject()) || covers(other.subject(), one.subject());
        if (one.subject().equals(other.subject()) || (nested && one.kind() == ShareKind.SERVICE)) {
            results.error("export subject '" + one.subject() + "' overlaps '" + other.subject() + "'");
        } else {
            results.unportable(one.kind().text() + " exports " + pair(one.subject(), other.subject()) + " overlap");
        }
    }

    private static boolean covers(String outer, String inner) {
        return SubjectRules.isContainedIn(inner, outer)
                && (Subjects.endsInFullWildcard(outer) || !Subjects.endsInFullWildcard(inner));
    }

    private static void validateExport(Export export, ValidationResults results) {
        String what = "export '" + export.subject() + "'";
        if (export.kind() == ShareKind.UNKNOWN) {
            results.error("invalid type of " + what);
        }
        SubjectRules.validate(export.subject(), results);
        boolean service = export.kind() == ShareKind.SERVICE;
        if (!service && (!export.responseType().isEmpty() || export.responseThresholdNanos() != 0)) {
            results.error("response type and threshold are only valid for services, not for " + what);
        }
        if (service && !List.of("", "Singleton", "Stream", "Chunked").contains(export.responseType())) {
            results.error("invalid response type '" + export.responseType() + "' of " + what);
        }
        if (export.responseThresholdNanos() < 0) {
            results.error("negative response threshold of " + what);
        }
        if (export.latency() != null) {
            if (!service) {
                results.error("latency tracking is only valid for services, not for " + what);
            }
            if (export.latency().sampling() < 0 || export.latency().sampling() > 100) {
                results.error("sampling of " + what + " must be a percentage or headers");
            }
            SubjectRules.validate(export.latency().results(), results);
            if (Subjects.hasWildcard(export.latency().results())) {
                results.unportable("the latency results subject of " + what + " cannot have wildcards");
            }
        }
        if (export.allowTrace() && !service) {
            results.error("allow_trace is only valid for service exports, not for " + what);
        }
        validateTokenPosition(export, what, results);
        InfoRules.validate(what, export.description(), export.infoUrl(), results);
    }

    private static void validateTokenPosition(Export export, String what, ValidationResults results) {
        int position = export.accountTokenPosition();
        if (position == 0) {
            return;
        }
        String[] tokens = export.subject().split("\\.", -1);
        if (position < 0 || position > tokens.length || !tokens[position - 1].equals("*")) {
            results.error("account_token_position " + position + " of " + what + " does not point to a * of it");
        }
    }
}

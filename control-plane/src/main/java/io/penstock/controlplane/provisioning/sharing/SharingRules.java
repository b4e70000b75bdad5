package io.penstock.controlplane.provisioning.sharing;

import io.penstock.claims.ShareOverlap;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.protocol.InvalidTransformException;
import io.penstock.protocol.SubjectTransform;
import io.penstock.protocol.Subjects;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.problem.ProblemException.InvalidParameter;
import java.util.ArrayList;
import java.util.List;

/**
 * What exports and imports must satisfy, field by field and against their neighbours. Nothing that passes here may be refused when the
 * account is signed, since one bad part would hold up every change of the account. Pure.
 */
final class SharingRules {
    private SharingRules() {}

    static void check(ExportEntity row, List<ExportEntity> others, boolean wildcards) {
        List<InvalidParameter> wrong = new ArrayList<>();
        boolean service = "service".equals(row.type);
        subject("subject", row.subject, wrong);
        if (!wildcards && Subjects.hasWildcard(row.subject)) {
            wrong.add(body("subject", "wildcards", "the account's limits do not allow exports with wildcards"));
        }
        if (!service && row.responseType != null) {
            wrong.add(body("response_type", "service", "only a service has a response type"));
        }
        if (!service && row.latencySubject != null) {
            wrong.add(body("service_latency", "service", "only a service has latency reports"));
        }
        if (!service && row.allowTrace) {
            wrong.add(body("allow_trace", "service", "only for the export of a service"));
        }
        if (row.latencySubject != null
                && (!SubjectPatterns.isPattern(row.latencySubject) || Subjects.hasWildcard(row.latencySubject))) {
            wrong.add(body("service_latency.subject", "subject", "a subject without wildcards"));
        }
        tokenPosition(row, wrong);
        refuse(wrong);
        for (ExportEntity other : others) {
            if (!other.id.equals(row.id) && meet(row, other)) {
                throw ProblemException.invalidField(
                        ErrorCode.SUBJECT_OVERLAP,
                        "subject",
                        "overlap",
                        row.subject + " meets " + other.subject + " of the export " + other.name);
            }
        }
    }

    private static boolean meet(ExportEntity one, ExportEntity other) {
        return one.type.equals(other.type) && ShareOverlap.ofExports(one.subject, other.subject);
    }

    private static void tokenPosition(ExportEntity row, List<InvalidParameter> wrong) {
        String[] tokens = row.subject.split("\\.", -1);
        int position = row.accountTokenPosition;
        boolean pointsToWildcard = position > 0 && position <= tokens.length && "*".equals(tokens[position - 1]);
        if (position != 0 && !pointsToWildcard) {
            wrong.add(
                    body("account_token_position", "wildcard", "the token at this position of the subject must be *"));
        }
    }

    static void check(ImportEntity row, List<ImportEntity> others) {
        List<InvalidParameter> wrong = new ArrayList<>();
        subject("subject", row.subject, wrong);
        if (row.localSubject != null) {
            localSubject(row.subject, row.localSubject, wrong);
        }
        if (wrong.isEmpty()) {
            reversible(row, wrong);
        }
        if (row.shareConnectionInfo && !"service".equals(row.type)) {
            wrong.add(body("share_connection_info", "service", "only for the import of a service"));
        }
        if (row.allowTrace && !"stream".equals(row.type)) {
            wrong.add(body("allow_trace", "stream", "only for the import of a stream"));
        }
        refuse(wrong);
        for (ImportEntity other : others) {
            boolean same = !other.id.equals(row.id)
                    && other.type.equals(row.type)
                    && other.remotePublicKey.equals(row.remotePublicKey)
                    && other.local().equals(row.local());
            if (same && ("service".equals(row.type) || other.subject.equals(row.subject))) {
                throw ProblemException.invalidField(
                        ErrorCode.SUBJECT_OVERLAP,
                        "local_subject",
                        "overlap",
                        row.local() + " is imported from that account by " + other.name + " already");
            }
            if (servicesMeet(row, other)) {
                throw ProblemException.invalidField(
                        ErrorCode.SUBJECT_OVERLAP,
                        "local_subject",
                        "overlap",
                        row.local() + " meets " + other.local() + " of the import " + other.name
                                + " from that account");
            }
        }
    }

    private static boolean servicesMeet(ImportEntity one, ImportEntity other) {
        return !other.id.equals(one.id)
                && "service".equals(one.type)
                && "service".equals(other.type)
                && other.remotePublicKey.equals(one.remotePublicKey)
                && ShareOverlap.ofServiceImports(one.local(), other.local());
    }

    /** Uses every wildcard of the subject once, by `*` in order or by `$1`. */
    private static void localSubject(String subject, String local, List<InvalidParameter> wrong) {
        subject("local_subject", local, wrong);
        if (Subjects.endsInFullWildcard(subject) != Subjects.endsInFullWildcard(local)) {
            wrong.add(body("local_subject", "wildcards", "ends with > exactly when the subject does"));
        }
        int wildcards = Subjects.tokenWildcards(subject);
        int references = Subjects.tokenWildcards(local);
        for (String token : local.split("\\.", -1)) {
            if (token.matches("\\$\\d{1,3}")) {
                references++;
                if (Integer.parseInt(token.substring(1)) > wildcards || "$0".equals(token)) {
                    wrong.add(body("local_subject", "wildcards", token + " is no wildcard of the subject"));
                }
            }
        }
        if (references != wildcards) {
            wrong.add(body("local_subject", "wildcards", "uses every * of the subject once, as * or $1"));
        }
    }

    /** Nodes ignore an import whose subjects cannot be mapped in both directions. */
    private static void reversible(ImportEntity row, List<InvalidParameter> wrong) {
        String[] tokens = row.local().split("\\.", -1);
        int wildcards = 0;
        for (int i = 0; i < tokens.length; i++) {
            if (tokens[i].equals("*")) {
                tokens[i] = "$" + ++wildcards;
            }
        }
        try {
            var _ = SubjectTransform.reversible(row.subject, String.join(".", tokens))
                    .reverse();
        } catch (InvalidTransformException e) {
            wrong.add(body(row.localSubject == null ? "subject" : "local_subject", "wildcards", e.getMessage()));
        }
    }

    /** Any subject but those of the broker's own system. */
    private static void subject(String field, String subject, List<InvalidParameter> wrong) {
        if (!SubjectPatterns.isPattern(subject) || subject.startsWith("$SYS.") || subject.equals("$SYS")) {
            wrong.add(body(field, "subject", "a subject, not of $SYS"));
        }
    }

    private static void refuse(List<InvalidParameter> wrong) {
        if (!wrong.isEmpty()) {
            throw ProblemException.invalid(ErrorCode.VALIDATION_FAILED, wrong);
        }
    }

    private static InvalidParameter body(String field, String rule, String reason) {
        return new InvalidParameter(field, rule, reason, "body");
    }
}

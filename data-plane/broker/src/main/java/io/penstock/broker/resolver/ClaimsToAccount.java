package io.penstock.broker.resolver;

import io.penstock.broker.AccountLimits;
import io.penstock.broker.Management;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.OpenRegions;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.sharing.ExportConfig;
import io.penstock.broker.sharing.ExportConfig.ResponseType;
import io.penstock.broker.sharing.ExportSpec;
import io.penstock.broker.sharing.ImportSpec;
import io.penstock.broker.sharing.Revocations;
import io.penstock.broker.sharing.ShareKind;
import io.penstock.broker.sharing.SharingSpec;
import io.penstock.broker.sharing.SubjectPath;
import io.penstock.broker.tracing.TraceSampling;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.ClaimLimit;
import io.penstock.claims.Export;
import io.penstock.claims.Import;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.KeyType;
import io.penstock.claims.MessageTrace;
import io.penstock.claims.NKeys;
import io.penstock.claims.PostQuantum;
import io.penstock.claims.RateLimits;
import io.penstock.claims.SigningKey;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.WeightedMapping;
import io.penstock.protocol.InvalidTransformException;
import io.penstock.protocol.SubjectMappings;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.text.BoundStreams;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads what account claims say into the broker's own terms. Pure. */
final class ClaimsToAccount {
    private static final Logger LOG = LoggerFactory.getLogger(ClaimsToAccount.class);
    private static final Pattern DEFAULT_REPLICAS = Pattern.compile("penstock:default-replicas:([1-5])");
    private static final Pattern MIN_REPLICAS = Pattern.compile("penstock\\.min_replicas:([1-5])");

    private static final String FREE_PLAN = "penstock.free_plan";
    private static final String POOLED = "penstock.pooled_limits";
    private static final String ARCHIVE_BYTES = "penstock.archive_bytes:";
    private static final Pattern EGRESS_RATE = Pattern.compile("penstock\\.egress_bytes_per_second:([1-9]\\d{0,17})");

    private ClaimsToAccount() {}

    static AccountLimits limits(AccountClaims claims, RateLimits rates) {
        io.penstock.claims.AccountLimits limits = claims.limits();
        return new AccountLimits(
                ClaimLimit.of(limits.connections()),
                ClaimLimit.of(limits.leafNodes()),
                ClaimLimit.of(limits.subscriptions()),
                ClaimLimit.of(limits.payload()),
                rates);
    }

    static RateLimits rates(AccountClaims claims) throws ClaimsException {
        try {
            return RateLimits.fromTags(claims.tags());
        } catch (IllegalArgumentException e) {
            throw new ClaimsException(e.getMessage());
        }
    }

    /** The bytes a second that each node writes to the account's clients. Earlier releases refuse unknown rate tags. */
    static long egressRate(AccountClaims claims) {
        return claims.tags().stream()
                .map(EGRESS_RATE::matcher)
                .filter(Matcher::matches)
                .mapToLong(named -> Long.parseLong(named.group(1)))
                .min()
                .orElse(RateLimits.UNLIMITED);
    }

    /** Null when the account has no trace destination. */
    static TraceSampling traceSampling(AccountClaims claims) {
        MessageTrace trace = claims.trace();
        return trace == null
                ? null
                : new TraceSampling(
                        Subjects.fromUtf8(trace.destination()), trace.sampling() == 0 ? 100 : trace.sampling());
    }

    /** JetStream limits, or null when the account has no JetStream. */
    static JetStreamLimits jetStream(AccountClaims claims) {
        io.penstock.claims.AccountLimits limits = claims.limits();
        if (!limits.isJetStreamEnabled()) {
            return null;
        }
        Map<String, JetStreamLimits> tiers = new LinkedHashMap<>();
        limits.tiers().forEach((name, tier) -> tiers.put(name, jetStream(tier, Map.of(), 1)));

        return jetStream(limits.jetStream(), tiers, replicas(claims, DEFAULT_REPLICAS))
                .withPolicy(replicas(claims, MIN_REPLICAS), isManaged(claims))
                .withPlan(claims.tags().contains(POOLED), Restriction.of(claims.tags()))
                .withFreePlan(claims.tags().contains(FREE_PLAN))
                .withBound(BoundStreams.of(claims.tags()))
                .withRegions(OpenRegions.of(claims.tags()))
                .withArchive(archiveBytes(claims.tags()));
    }

    /** An account under a plan has no archive until a tag gives it one. An unreadable tag gives none. */
    static long archiveBytes(List<String> tags) {
        for (String tag : tags) {
            if (tag.startsWith(ARCHIVE_BYTES)) {
                try {
                    long bytes = Long.parseLong(tag.substring(ARCHIVE_BYTES.length()));
                    return bytes < -1 ? 0 : bytes;
                } catch (NumberFormatException e) {
                    return 0;
                }
            }
        }
        return tags.contains(POOLED) ? 0 : -1;
    }

    /** Claims have no field for it, and other servers and tools pass a tag on untouched. */
    private static int replicas(AccountClaims claims, Pattern setting) {
        for (String tag : claims.tags()) {
            Matcher named = setting.matcher(tag);
            if (named.matches()) {
                return Integer.parseInt(named.group(1));
            }
        }
        return 1;
    }

    private static JetStreamLimits jetStream(
            JetStreamClaimLimits limits, Map<String, JetStreamLimits> tiers, int defaultReplicas) {
        return new JetStreamLimits(
                limits.memoryStorage(),
                limits.diskStorage(),
                unlimitedIfNone(limits.streams()),
                unlimitedIfNone(limits.consumers()),
                unlimitedIfNone(limits.maxAckPending()),
                unlimitedIfNone(limits.memoryMaxStreamBytes()),
                unlimitedIfNone(limits.diskMaxStreamBytes()),
                limits.maxBytesRequired(),
                tiers,
                defaultReplicas);
    }

    // For counts and sizes of single streams a 0, which is what an absent field reads as, sets no limit.
    private static long unlimitedIfNone(long limit) {
        return limit <= 0 ? -1 : limit;
    }

    /** A mapping that cannot work is left out with a warning; the account loads without it. */
    static SubjectMappings mappings(AccountClaims claims, String cluster) throws ClaimsException {
        List<SubjectMappings.Definition> definitions = new ArrayList<>();
        claims.mappings()
                .forEach((source, destinations) -> definitions.add(new SubjectMappings.Definition(
                        Subjects.fromUtf8(source),
                        destinations.stream().map(ClaimsToAccount::destination).toList())));
        definitions.removeIf(definition -> !isUsable(definition, claims, cluster));
        try {
            return SubjectMappings.of(definitions, cluster);
        } catch (InvalidTransformException e) {
            throw new ClaimsException("mappings: " + e.getMessage());
        }
    }

    private static boolean isUsable(SubjectMappings.Definition definition, AccountClaims claims, String cluster) {
        try {
            var _ = SubjectMappings.of(List.of(definition), cluster);
            return true;
        } catch (InvalidTransformException e) {
            LOG.warn(
                    "account {}: the mapping of {} is left out: {}",
                    claims.subject(),
                    definition.source(),
                    e.getMessage());
            return false;
        }
    }

    private static SubjectMappings.Destination destination(WeightedMapping mapping) {
        return new SubjectMappings.Destination(
                Subjects.fromUtf8(mapping.subject()), mapping.effectiveWeight(), mapping.cluster());
    }

    /** An import that cannot work is left out with a warning. */
    static SharingSpec sharing(AccountClaims claims) {
        List<ExportSpec> exports =
                claims.exports().stream().map(ClaimsToAccount::export).toList();
        List<ImportSpec> imports = new ArrayList<>();
        for (Import one : claims.imports()) {
            try {
                imports.add(importOf(one));
            } catch (ClaimsException e) {
                LOG.warn("account {} is loaded without {}", claims.subject(), e.getMessage());
            }
        }
        Set<String> keys = new HashSet<>();
        keys.add(claims.subject());
        // Only the service grants another account access to an export.
        claims.signingKeys().stream()
                .map(SigningKey::key)
                .filter(key -> !TenantKeys.isTenantHeld(claims, key))
                .forEach(keys::add);
        return new SharingSpec(exports, imports, keys);
    }

    private static ExportSpec export(Export export) {
        Duration threshold = export.responseThresholdNanos() > 0
                ? Duration.ofNanos(export.responseThresholdNanos())
                : ExportSpec.DEFAULT_THRESHOLD;
        ResponseType type = export.responseType().isEmpty()
                ? ResponseType.SINGLETON
                : ResponseType.valueOf(export.responseType().toUpperCase(Locale.ROOT));
        ExportConfig.Latency latency = export.latency() == null
                ? null
                : new ExportConfig.Latency(
                        export.latency().sampling(),
                        Subjects.fromUtf8(export.latency().results()));
        return new ExportSpec(
                ShareKind.valueOf(export.kind().name()),
                Subjects.fromUtf8(export.subject()),
                null,
                export.tokenRequired(),
                new Revocations(export.revocations()),
                type,
                threshold,
                latency,
                export.accountTokenPosition(),
                export.allowTrace(),
                export.description());
    }

    private static ImportSpec importOf(Import one) throws ClaimsException {
        if (!NKeys.isPublicKey(KeyType.ACCOUNT, one.account())) {
            throw new ClaimsException("import \"" + one.subject() + "\": it names no account public key"
                    + PostQuantum.hint(one.account()));
        }
        try {
            return new ImportSpec(
                    ShareKind.valueOf(one.kind().name()),
                    one.account(),
                    path(one),
                    one.token(),
                    one.share(),
                    one.allowTrace());
        } catch (InvalidTransformException e) {
            throw new ClaimsException("import \"" + one.subject() + "\": " + e.getMessage());
        }
    }

    private static SubjectPath path(Import one) throws InvalidTransformException {
        String subject = Subjects.fromUtf8(one.subject());
        String local = Subjects.fromUtf8(one.localSubject());
        String to = Subjects.fromUtf8(one.to());
        if (!local.isEmpty()) {
            return SubjectPath.between(local, subject);
        }
        if (to.isEmpty()) {
            return SubjectPath.between(subject, subject);
        }
        // The old field was a prefix for streams, and the exporter's subject for services.
        return one.kind() == io.penstock.claims.ShareKind.STREAM
                ? SubjectPath.between((to.endsWith(".") ? to : to + ".") + subject, subject)
                : SubjectPath.between(subject, to);
    }

    /** Whether the account has a signing key for the control plane. */
    static boolean isManaged(AccountClaims claims) {
        return claims.signingKeys().stream()
                .anyMatch(key ->
                        key.isScoped() && Management.ROLE.equals(key.scope().role()));
    }
}

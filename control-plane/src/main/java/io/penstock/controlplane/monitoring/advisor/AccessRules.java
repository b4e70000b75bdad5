package io.penstock.controlplane.monitoring.advisor;

import io.penstock.controlplane.activity.edge.EdgeSiteStates;
import io.penstock.controlplane.monitoring.advisor.Finding.Evidence;
import io.penstock.controlplane.monitoring.advisor.Finding.Severity;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The findings on credentials and edge sites. Pure. */
final class AccessRules {
    /** A program renews a credential that lives shorter than this. */
    private static final Duration SHORT_LIVED = Duration.ofDays(1);

    private final Facts facts;
    private final Thresholds thresholds;

    AccessRules(Facts facts, Thresholds thresholds) {
        this.facts = facts;
        this.thresholds = thresholds;
    }

    /** @param seen by id, when a credential was last seen connected, and from when on a site's reconnects count */
    void check(Map<String, Instant> seen, Verdicts verdicts) {
        Map<String, Instant> lastExpiry = new HashMap<>();
        facts.credentials()
                .forEach(one -> lastExpiry.merge(
                        one.userId(), Objects.requireNonNullElse(one.expiresAt(), Instant.MAX), AccessRules::later));
        for (Facts.Credential credential : facts.credentials()) {
            if (credential.retiring()) {
                continue;
            }
            Optional<Finding> unused = unused(credential, seen.get(credential.id()));
            if (unused.isEmpty()) {
                if (lastExpiry.get(credential.userId()).equals(credential.expiresAt())) {
                    expiring(credential).ifPresent(verdicts::found);
                }
            } else if (facts.connectedKeys().isEmpty()) {
                verdicts.undecided(FindingKind.CREDENTIAL_EXPIRING, target(credential), "");
            } else if (credential.expiresAt() == null || credential.expiresAt().isAfter(facts.now())) {
                verdicts.found(unused.get());
            }
        }
        if (facts.connectedKeys().isEmpty()) {
            verdicts.undecided(FindingKind.CREDENTIAL_UNUSED);
        }
        facts.sites()
                .ifPresentOrElse(
                        sites -> sites.forEach(
                                site -> flapping(site, seen.get(site.id())).ifPresent(verdicts::found)),
                        () -> verdicts.undecided(FindingKind.EDGE_SITE_FLAPPING));
    }

    /** The map for the next check. The ledger has only the start of a connection, so we note that one is still open. */
    Map<String, Instant> seen(Map<String, Instant> before) {
        Map<String, Instant> after = new TreeMap<>(before);
        if (facts.sites().isPresent()) {
            Set<String> ids = new HashSet<>();
            facts.sites().get().forEach(site -> ids.add(site.id()));
            facts.credentials().forEach(credential -> ids.add(credential.id()));
            after.keySet().retainAll(ids);
        }
        facts.credentials().stream()
                .filter(this::isConnected)
                .forEach(credential -> after.put(credential.id(), facts.now()));
        return after;
    }

    private boolean isConnected(Facts.Credential credential) {
        return facts.connectedKeys()
                .filter(keys -> keys.contains(credential.publicKey()))
                .isPresent();
    }

    /** An edge site may be offline for long, and its credential is revoked with the site. */
    private Optional<Finding> unused(Facts.Credential credential, Instant seen) {
        Instant used = later(credential.lastUsedAt(), seen);
        Duration idle = Duration.between(later(credential.issuedAt(), used), facts.now());
        if (credential.ofEdgeSite() || isConnected(credential) || idle.compareTo(thresholds.unusedAfter()) < 0) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                FindingKind.CREDENTIAL_UNUSED,
                Severity.INFO,
                target(credential),
                "A credential is not in use",
                (used == null
                                        ? "It was issued %s ago and has never connected."
                                        : "Nobody has connected with it for %s.")
                                .formatted(Figures.span(idle))
                        + " Whoever has a copy can still use it.",
                List.of(
                        Evidence.span("Unused for", idle),
                        Evidence.span("Age", Duration.between(credential.issuedAt(), facts.now()))),
                "Dismiss this for a credential that is kept for emergencies.",
                List.of(new Fix(
                        "revoke",
                        Fix.Action.REVOKE_CREDENTIAL,
                        "Revoke the credential",
                        "This credential can never connect again. The user and its newer credentials stay.",
                        List.of(new Fix.Change("state", "issued", "revoked")),
                        Fix.newBody().put("reason", "unused"))),
                ""));
    }

    /** The finding outlasts the expiry by its time of warning, or its alert would report the outage as a recovery. */
    private Optional<Finding> expiring(Facts.Credential credential) {
        Duration life = Duration.between(credential.issuedAt(), credential.expiresAt());
        Duration left = Duration.between(facts.now(), credential.expiresAt());
        Duration warning = life.compareTo(thresholds.expiringWithin()) > 0
                ? thresholds.expiringWithin()
                : life.compareTo(SHORT_LIVED) > 0 ? life.dividedBy(4) : Duration.ZERO;
        if (warning.isZero() || left.abs().compareTo(warning) > 0) {
            return Optional.empty();
        }
        boolean expired = !left.isPositive();
        Fix renew = new Fix(
                "issue",
                Fix.Action.ISSUE_CREDENTIAL,
                "Issue a new credential",
                "The user gets a new key and a credentials file, which is shown once. Give it to the clients; the old one works until it expires.",
                List.of(),
                Fix.newBody().put("user", credential.userId()));
        return Optional.of(new Finding(
                FindingKind.CREDENTIAL_EXPIRING,
                Severity.WARNING,
                target(credential),
                expired ? "A credential has expired" : "A credential is about to expire",
                (expired ? "Its clients have been refused for %s" : "In %s its clients are disconnected")
                                .formatted(Figures.span(left.abs()))
                        + ", and the user has no newer credential.",
                List.of(
                        Evidence.span(expired ? "Expired for" : "Expires in", left.abs()),
                        Evidence.span("Issued for", life)),
                credential.ofEdgeSite()
                        ? "Renew it under Edge sites, which also gives you the site's configuration."
                        : "If the client holds its own key, issue for that key under Credentials instead.",
                credential.ofEdgeSite() ? List.of() : List.of(renew),
                ""));
    }

    private Optional<Finding> flapping(EdgeSiteStates.State site, Instant restarted) {
        Instant from = later(facts.now().minus(thresholds.window()), restarted);
        long reconnects = site.reconnects().stream().filter(from::isBefore).count();
        if (reconnects < thresholds.flappingReconnects()) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                FindingKind.EDGE_SITE_FLAPPING,
                Severity.WARNING,
                new Target(Target.Type.EDGE_SITE, site.name(), null, site.id()),
                "An edge site keeps reconnecting",
                "It reconnected %s in the last %s. Core messages that cross the link meanwhile are lost.%s"
                        .formatted(
                                Figures.count(reconnects, "time"),
                                Figures.span(thresholds.window()),
                                site.lastDisconnectReason() == null
                                        ? ""
                                        : " The last link ended with: " + site.lastDisconnectReason() + "."),
                List.of(Evidence.count("Reconnects in " + Figures.span(thresholds.window()), reconnects)),
                "The cause is at the site. Look for a restarting server, two servers with one name, and a firewall that cuts idle links.",
                List.of(new Fix(
                        "restart_count",
                        Fix.Action.RESTART_COUNT,
                        "Repaired: count again from now",
                        "This changes nothing at the site. The finding returns after "
                                + Figures.count(thresholds.flappingReconnects(), "further reconnect") + ".",
                        List.of(),
                        Fix.newBody())),
                ""));
    }

    private static Target target(Facts.Credential credential) {
        return new Target(Target.Type.CREDENTIAL, credential.name(), null, credential.id());
    }

    /** Either may be null. */
    private static Instant later(Instant one, Instant other) {
        return one == null || (other != null && other.isAfter(one)) ? other : one;
    }
}

package io.penstock.controlplane.activity.edge;

import io.penstock.controlplane.platform.tenancy.Tenancy;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The state of an account's edge sites, for background work. Needs no caller. */
@ApplicationScoped
public class EdgeSiteStates {
    private final Tenancy tenancy;
    private final EdgeSiteRepository sites;
    private final SiteLinks links;
    private final LinkRecords records;
    private final Clock clock;

    EdgeSiteStates(Tenancy tenancy, EdgeSiteRepository sites, SiteLinks links, LinkRecords records, Clock clock) {
        this.tenancy = tenancy;
        this.sites = sites;
        this.links = links;
        this.records = records;
        this.clock = clock;
    }

    /**
     * @param known false when no link is seen but a node did not answer
     * @param lastDisconnectedAt null when no link has ended
     * @param reconnects those of the last 24 hours, oldest first
     * @param lastDisconnectReason null when no link has ended
     */
    public record State(
            String id,
            String name,
            boolean connected,
            boolean known,
            Instant lastDisconnectedAt,
            List<Instant> reconnects,
            String lastDisconnectReason) {}

    /** Runs in its caller's transaction. */
    public boolean any(String accountId) {
        return sites.count("accountId", accountId) > 0;
    }

    /** By name, whether each site had a link when it was last read. Asks no node, and runs in its caller's transaction. */
    public Map<String, Boolean> lastSeenConnected(String accountId) {
        return records.connected(accountId);
    }

    /** Throws a problem when the account has sites and no node answers. */
    public List<State> read(String orgId, String accountId) {
        List<EdgeSiteEntity> all = tenancy.runAs(orgId, _ -> sites.list("accountId = ?1 order by id", accountId));
        Map<String, SiteLinks.Seen> seen = links.read(all);
        return all.stream().map(site -> state(site, seen.get(site.id))).toList();
    }

    private State state(EdgeSiteEntity site, SiteLinks.Seen seen) {
        return new State(
                site.id,
                site.name,
                !seen.open().isEmpty(),
                !seen.open().isEmpty() || seen.missing().isEmpty(),
                seen.history().lastEnded().map(LinkHistory.Link::ended).orElse(null),
                seen.history().reconnects(clock.instant()),
                seen.history().lastEnded().map(LinkHistory.Link::reason).orElse(null));
    }
}

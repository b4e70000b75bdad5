package io.penstock.controlplane.activity.edge;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Stores the sites' links, so that their reconnects outlast a node. Runs in its caller's transaction. */
@ApplicationScoped
class LinkRecords {
    private final EntityManager database;

    LinkRecords(EntityManager database) {
        this.database = database;
    }

    /** By site. Holds a lock until the transaction ends, since every reader of the account may write. */
    Map<String, LinkHistory> lockAndRead(String accountId, List<String> siteIds) {
        database.createNativeQuery("select cast(pg_advisory_xact_lock(hashtextextended(?1, 0)) as text)")
                .setParameter(1, "edge_link " + accountId)
                .getSingleResult();
        List<?> rows = database.createNativeQuery("select site_id, id, started_at, ended_at, reason from edge_link"
                        + " where site_id in (?1) order by started_at, id")
                .setParameter(1, siteIds)
                .getResultList();
        Map<String, List<LinkHistory.Link>> links = new HashMap<>();
        for (Object found : rows) {
            Object[] row = (Object[]) found;
            links.computeIfAbsent((String) row[0], _ -> new ArrayList<>())
                    .add(new LinkHistory.Link((String) row[1], (Instant) row[2], (Instant) row[3], (String) row[4]));
        }
        Map<String, LinkHistory> histories = new HashMap<>();
        siteIds.forEach(site -> histories.put(site, new LinkHistory(links.getOrDefault(site, List.of()))));
        return histories;
    }

    /** Writes what differs; nothing for a site that was deleted meanwhile. */
    void write(String siteId, LinkHistory before, LinkHistory after) {
        List<String> kept = after.links().stream().map(LinkHistory.Link::id).toList();
        if (before.links().stream().anyMatch(link -> !kept.contains(link.id()))) {
            database.createNativeQuery("delete from edge_link where site_id = ?1 and id not in (?2)")
                    .setParameter(1, siteId)
                    .setParameter(2, kept)
                    .executeUpdate();
        }
        for (LinkHistory.Link link : after.links()) {
            if (!before.links().contains(link)) {
                database.createNativeQuery("insert into edge_link (org_id, site_id, id, started_at, ended_at, reason)"
                                + " select org_id, id, ?2, cast(?3 as timestamptz), cast(?4 as timestamptz),"
                                + " cast(?5 as text) from edge_site where id = ?1 for key share"
                                + " on conflict (org_id, site_id, id)"
                                + " do update set ended_at = excluded.ended_at, reason = excluded.reason")
                        .setParameter(1, siteId)
                        .setParameter(2, link.id())
                        .setParameter(3, link.started().toString())
                        .setParameter(
                                4, link.ended() == null ? null : link.ended().toString())
                        .setParameter(5, link.reason())
                        .executeUpdate();
            }
        }
    }
}

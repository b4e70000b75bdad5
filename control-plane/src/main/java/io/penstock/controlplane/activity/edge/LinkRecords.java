package io.penstock.controlplane.activity.edge;

import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Stores the sites' links, so that their reconnects outlast a node. Runs in its caller's transaction. */
@ApplicationScoped
class LinkRecords {
    private final Sql sql;

    LinkRecords(Sql sql) {
        this.sql = sql;
    }

    /** By site. Holds a lock until the transaction ends, since every reader of the account may write. */
    Map<String, LinkHistory> lockAndRead(String accountId, List<String> siteIds) {
        sql.lock("edge_link " + accountId);
        List<Map.Entry<String, LinkHistory.Link>> rows = sql.list(
                "select site_id, id, started_at, ended_at, reason from edge_link"
                        + " where site_id = any (?1) order by started_at, id",
                row -> Map.entry(
                        row.getString(1),
                        new LinkHistory.Link(
                                row.getString(2), Sql.instant(row, 3), Sql.instant(row, 4), row.getString(5))),
                siteIds);
        Map<String, List<LinkHistory.Link>> links = new HashMap<>();
        rows.forEach(row ->
                links.computeIfAbsent(row.getKey(), _ -> new ArrayList<>()).add(row.getValue()));
        Map<String, LinkHistory> histories = new HashMap<>();
        siteIds.forEach(site -> histories.put(site, new LinkHistory(links.getOrDefault(site, List.of()))));
        return histories;
    }

    Map<String, Boolean> connected(String accountId) {
        return sql
                .list(
                        "select name, exists (select 1 from edge_link where site_id = site.id and ended_at is null)"
                                + " from edge_site site where account_id = ?1",
                        row -> Map.entry(row.getString(1), row.getBoolean(2)),
                        accountId)
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, Boolean::logicalAnd));
    }

    /** Writes what differs; nothing for a site that was deleted meanwhile. */
    void write(String siteId, LinkHistory before, LinkHistory after) {
        List<String> kept = after.links().stream().map(LinkHistory.Link::id).toList();
        if (before.links().stream().anyMatch(link -> !kept.contains(link.id()))) {
            sql.update("delete from edge_link where site_id = ?1 and id <> all (?2)", siteId, kept);
        }
        for (LinkHistory.Link link : after.links()) {
            if (!before.links().contains(link)) {
                sql.update(
                        "insert into edge_link (org_id, site_id, id, started_at, ended_at, reason)"
                                + " select org_id, id, ?2, ?3, ?4, ?5 from edge_site where id = ?1 for key share"
                                + " on conflict (org_id, site_id, id)"
                                + " do update set ended_at = excluded.ended_at, reason = excluded.reason",
                        siteId,
                        link.id(),
                        link.started(),
                        link.ended(),
                        link.reason());
            }
        }
    }
}

package io.penstock.controlplane.activity.edge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.activity.connection.ConnectionViews;
import io.penstock.controlplane.clients.broker.Statuses;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.streams.stream.ExternalSources;
import io.penstock.support.problem.ProblemException;
import jakarta.annotation.Nullable;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The state of sites' links and of the streams that copy from them. Runs outside a transaction. */
@ApplicationScoped
public class SiteStatuses {
    private final SiteLinks links;
    private final ExternalSources sources;
    private final Statuses statuses;
    private final Clock clock;

    SiteStatuses(SiteLinks links, ExternalSources sources, Statuses statuses, Clock clock) {
        this.links = links;
        this.sources = sources;
        this.statuses = statuses;
        this.clock = clock;
    }

    /** A stream here that copies an edge stream; {@code status} is null when the broker does not tell. */
    @Schema(name = "EdgeCollection")
    public record Collection(
            String stream,
            String edgeStream,
            @Nullable @Doc(schema = "SourceStatus") JsonNode status) {}

    /** {@code collections} is null when the caller may not see streams or they cannot be listed. */
    @Schema(name = "EdgeSiteStatus")
    public record Status(
            @Doc(id = "edge") String siteId,

            @Doc(
                    value = "`unknown` when no link is seen and a node did not answer.",
                    values = {"connected", "disconnected", "never_connected", "unknown"})
            String state,

            @Doc("The open links, newest first.") List<ConnectionViews.Connection> links,

            @Nullable @Doc("The domain that the newest link named.")
            String reportedDomain,

            @Doc("In the last 24 hours; at most 100.") int reconnects,
            @Nullable Instant lastDisconnectedAt,
            @Nullable String lastDisconnectReason,

            @Nullable @Doc("The latest since the last link began.")
            ConnectionViews.Event lastRefusal,

            @Nullable @Doc("Null without `streams:read`, or when the streams cannot be listed.")
            List<Collection> collections,

            @Doc("Nodes and regions that did not answer; what they hold is left out.")
            List<String> missing) {}

    /** All sites are of one account. */
    List<Status> of(List<EdgeSiteEntity> sites) {
        if (sites.isEmpty()) {
            return List.of();
        }
        Map<String, SiteLinks.Seen> seen = links.read(sites);
        Optional<List<ObjectNode>> copies = copies(sites);
        return sites.stream()
                .map(site -> status(site, seen.get(site.id), copies))
                .toList();
    }

    /** The streams that copy from these sites, each with its origins and its status. */
    private Optional<List<ObjectNode>> copies(List<EdgeSiteEntity> sites) {
        String account = sites.getFirst().accountId;
        Set<String> prefixes =
                sites.stream().map(site -> SiteFiles.apiPrefix(site.domain)).collect(Collectors.toSet());
        try {
            List<ObjectNode> copies = sources.copying(account, prefixes).stream()
                    .map(found -> JsonNodeFactory.instance
                            .objectNode()
                            .put("name", found.name())
                            .<ObjectNode>set("config", found.info().config()))
                    .toList();
            Statuses.addTo(
                    copies, copy -> statuses.stream(account, copy.path("name").asText()));
            return Optional.of(copies);
        } catch (ProblemException _) {
            return Optional.empty();
        }
    }

    private Status status(EdgeSiteEntity site, SiteLinks.Seen seen, Optional<List<ObjectNode>> copies) {
        Optional<LinkHistory.Link> ended = seen.history().lastEnded();
        String prefix = SiteFiles.apiPrefix(site.domain);
        return new Status(
                site.id,
                state(seen),
                seen.open(),
                seen.reportedDomain(),
                seen.history().reconnects(clock.instant()).size(),
                ended.map(LinkHistory.Link::ended).orElse(null),
                ended.map(LinkHistory.Link::reason).orElse(null),
                seen.lastRefusal().orElse(null),
                copies.map(all -> all.stream()
                                .flatMap(copy -> collections(copy, prefix))
                                .toList())
                        .orElse(null),
                seen.missing());
    }

    private static String state(SiteLinks.Seen seen) {
        if (!seen.open().isEmpty()) {
            return "connected";
        }
        if (!seen.missing().isEmpty()) {
            return "unknown";
        }
        return seen.history().links().isEmpty() ? "never_connected" : "disconnected";
    }

    private static Stream<Collection> collections(JsonNode copy, String prefix) {
        return ExternalSources.origins(copy.path("config"), prefix)
                .map(origin -> origin.path("name").asText())
                .distinct()
                .map(name -> new Collection(
                        copy.path("name").asText(),
                        name,
                        ExternalSources.origins(copy.path("status"), prefix)
                                .filter(status -> status.path("name").asText().equals(name))
                                .findFirst()
                                .orElse(null)));
    }
}

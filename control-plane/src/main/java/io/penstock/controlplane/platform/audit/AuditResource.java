package io.penstock.controlplane.platform.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Param;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.TimeText;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The audit log of an organisation. */
@Path("/v1/orgs/{org}/audit-events")
@Tag("audit")
@Produces("application/json")
@RunOnVirtualThread
public class AuditResource {
    private static final int MAX_VERIFIED_EVENTS = 1_000;

    private static final Set<String> PARAMETERS = Set.of(
            "page[size]",
            "page[after]",
            "filter[action]",
            "filter[resource]",
            "filter[time][gte]",
            "filter[time][lt]",
            "publishes");

    /** Leaves out the single messages that programs send. The index {@code audit_event_without_publishes} has the same condition. */
    private static final String WITHOUT_PUBLISHES = " and (tokenId is null or action not in ('message.published',"
            + " 'message.requested', 'kv_entry.put', 'counter.incremented', 'schedule.created'))";

    private final RequestInfo request;
    private final Tenancy tenancy;
    private final AuditRepository events;
    private final Paging paging;
    private final ObjectMapper json;

    AuditResource(RequestInfo request, Tenancy tenancy, AuditRepository events, Paging paging, ObjectMapper json) {
        this.request = request;
        this.tenancy = tenancy;
        this.events = events;
        this.paging = paging;
        this.json = json;
    }

    /** Who did it. */
    @Schema
    public record AuditActor(
            @Doc(
                    value = "`client` is a NATS client: `id` is the public key of its credential, `name` the name of "
                            + "the credential's user.",
                    values = {"user", "service_account", "system", "client"})
            String kind,

            String id,
            String name,

            @Nullable @Doc("The API token that was used; never the token itself.")
            String tokenId) {}

    /** An event as it is shown. */
    @Schema
    public record AuditEvent(
            @Doc(id = "evt") String id,
            Instant time,
            AuditActor actor,

            @Doc(examples = {"credential.issued", "stream.created"})
            String action,

            @Doc("Path of the object.") String resource,
            @Doc(values = {"success", "failure"}) String result,
            @Nullable String ip,
            @Nullable String userAgent,
            @Nullable String requestId,
            @Doc(type = "object") JsonNode details,

            @Doc("Hex SHA-256 over the previous event's hash and this event.")
            String hash) {}

    @GET
    @Requires(Permission.AUDIT_READ)
    @Endpoint(id = "listAuditEvents", summary = "Audit events, newest first")
    @Param(name = "filter[action]")
    @Param(name = "filter[resource]", doc = @Doc("Exact path."))
    @Param(name = "filter[time][gte]", doc = @Doc(format = "date-time"))
    @Param(name = "filter[time][lt]", doc = @Doc(format = "date-time"))
    @Param(
            name = "publishes",
            doc =
                    @Doc(
                            value =
                                    "Whether to list the messages that were sent with an API token: `message.published`,"
                                            + " `message.requested`, `kv_entry.put`, `counter.incremented` and `schedule.created`."
                                            + " The default is `include` with a filter, and `exclude` without one.",
                            values = {"include", "exclude"}))
    public Paging.Page<AuditEvent> list(@PathParam("org") String org, @Context UriInfo uri) {
        for (String name : uri.getQueryParameters().keySet()) {
            if (!PARAMETERS.contains(name)) {
                throw ProblemException.invalidQuery(name, "there is no such parameter; known are " + PARAMETERS);
            }
        }
        Window window = paging.window(uri);
        StringBuilder query = new StringBuilder("orgId = :org and id < :before");
        Map<String, Object> parameters = new HashMap<>();
        parameters.put("before", window.after() == null ? "~" : window.after());
        equal(uri, "filter[action]", "action", query, parameters);
        equal(uri, "filter[resource]", "resource", query, parameters);
        time(uri, "filter[time][gte]", "time >= :from", "from", query, parameters);
        time(uri, "filter[time][lt]", "time < :to", "to", query, parameters);
        if (!listsPublishes(uri)) {
            query.append(WITHOUT_PUBLISHES);
        }
        return tenancy.onOrganization(request.principal(), org, scope -> {
            scope.require(Permission.AUDIT_READ);
            parameters.put("org", scope.orgId());
            var rows = events.find(query + " order by id desc", parameters)
                    .page(0, window.size() + 1)
                    .list();
            return paging.page(window, rows, row -> row.id, this::view);
        });
    }

    private static boolean listsPublishes(UriInfo uri) {
        return switch (uri.getQueryParameters().getFirst("publishes")) {
            case null -> uri.getQueryParameters().keySet().stream().anyMatch(name -> name.startsWith("filter["));
            case "include" -> true;
            case "exclude" -> false;
            default -> throw ProblemException.invalidQuery("publishes", "include or exclude");
        };
    }

    /** One part of the chain. {@code verified} counts the intact events from the first, and {@code hash} is the last one's. */
    @Schema
    public record AuditVerification(
            @Doc("How many events are intact, counted from the first.")
            long verified,

            @Doc("Of the last intact event.") String hash,
            boolean more,

            @Nullable @Doc("The first event that was changed or follows a gap.")
            String brokenEventId) {}

    @GET
    @Path("/verification")
    @Requires(Permission.AUDIT_READ)
    @Endpoint(
            id = "verifyAuditEvents",
            summary = "Verify the hash chain of the audit log",
            description = "Checks up to 1,000 events, oldest first. While `more` is true, call again with "
                    + "`verified` as `after`.")
    public AuditVerification verify(
            @PathParam("org") String org, @QueryParam("after") @Doc(type = "integer", minimum = 0) String after) {
        if (after != null && !after.matches("\\d{1,18}")) {
            throw ProblemException.invalidQuery("after", "must be `verified` of an earlier answer");
        }
        long start = after == null ? 0 : Long.parseLong(after);
        return tenancy.onOrganization(request.principal(), org, scope -> {
            String previous = start == 0 ? AuditChain.GENESIS : hashAt(scope, start);
            List<AuditEntity> rows = events.find("orgId = ?1 and seq > ?2 order by seq", scope.orgId(), start)
                    .page(0, MAX_VERIFIED_EVENTS)
                    .list();
            Optional<AuditEntity> broken = AuditChain.firstBroken(start, previous, rows);
            int intact = broken.map(rows::indexOf).orElse(rows.size());
            return new AuditVerification(
                    start + intact,
                    intact == 0 ? previous : rows.get(intact - 1).hash,
                    intact == MAX_VERIFIED_EVENTS,
                    broken.map(event -> event.id).orElse(null));
        });
    }

    private String hashAt(Scope scope, long seq) {
        return events.find("orgId = ?1 and seq = ?2", scope.orgId(), seq)
                .firstResultOptional()
                .orElseThrow(() -> ProblemException.invalidQuery("after", "the log has no event number " + seq))
                .hash;
    }

    private static void equal(
            UriInfo uri, String name, String field, StringBuilder query, Map<String, Object> parameters) {
        String value = uri.getQueryParameters().getFirst(name);
        if (value != null) {
            query.append(" and ").append(field).append(" = :").append(field);
            parameters.put(field, value);
        }
    }

    private static void time(
            UriInfo uri,
            String name,
            String condition,
            String key,
            StringBuilder query,
            Map<String, Object> parameters) {
        String value = uri.getQueryParameters().getFirst(name);
        if (value == null) {
            return;
        }
        parameters.put(
                key, TimeText.inQuery(value).orElseThrow(() -> ProblemException.invalidQuery(name, TimeText.RULE)));
        query.append(" and ").append(condition);
    }

    private AuditEvent view(AuditEntity row) {
        return new AuditEvent(
                row.id,
                row.time,
                new AuditActor(row.actorKind, row.actorId, row.actorName, row.tokenId),
                row.action,
                row.resource,
                row.result,
                row.ip,
                row.userAgent,
                row.requestId,
                details(row.details),
                row.hash);
    }

    private JsonNode details(String text) {
        try {
            return json.readTree(text);
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("stored details cannot be read", damaged);
        }
    }
}

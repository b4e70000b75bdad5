package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.support.web.Etags;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/** An account's findings, their fixes and their dismissal. */
@Path("/v1/accounts/{account}/findings")
@Produces("application/json")
@RunOnVirtualThread
public class FindingResource {
    private static final Logger LOG = Logger.getLogger(FindingResource.class);

    private final AccountAccess access;
    private final AdvisorStates states;
    private final Advisor advisor;
    private final Fixes fixes;
    private final Paging paging;
    private final Bodies bodies;
    private final Audit audit;
    private final Clock clock;

    FindingResource(
            AccountAccess access,
            AdvisorStates states,
            Advisor advisor,
            Fixes fixes,
            Paging paging,
            Bodies bodies,
            Audit audit,
            Clock clock) {
        this.access = access;
        this.states = states;
        this.advisor = advisor;
        this.fixes = fixes;
        this.paging = paging;
        this.bodies = bodies;
        this.audit = audit;
        this.clock = clock;
    }

    /** A finding as it is shown. */
    public record AdvisorFinding(
            String id,
            FindingKind kind,
            Finding.Severity severity,
            Target target,
            String title,
            String summary,
            List<Finding.Evidence> evidence,
            String advice,
            List<FindingFix> fixes,
            Instant since,
            boolean confirmed,
            Review.Dismissal dismissal,
            String etag)
            implements Shown {}

    /** A fix as it is shown. {@code confirm} is the name that a request must repeat, or null. */
    public record FindingFix(
            String id,
            String label,
            String effect,
            List<Fix.Change> changes,
            String permission,
            String confirm,
            Long maxBytes) {}

    /** Without {@code fix}, the finding's first one. {@code maxBytes} replaces the size that it proposes. */
    public record FixRequest(String fix, String confirm, Long maxBytes) {}

    /** {@code removes} is known in a dry run only, and {@code creds} comes from a fix that issues a credential. */
    public record FixResult(boolean applied, FindingFix fix, JsonNode removes, String creds) {
        @Override
        public String toString() {
            return "FixResult[" + fix.id() + "]";
        }
    }

    /** Why a finding needs no action. */
    public record DismissRequest(
            @Size(max = 500, message = "at most 500 characters")
            String reason) {}

    @GET
    @Requires(Permission.STREAMS_READ)
    public Paging.Page<AdvisorFinding> list(
            @PathParam("account") String account,
            @QueryParam("filter[state]") @DefaultValue("open") String state,
            @Context UriInfo uri) {
        if (!List.of("open", "dismissed").contains(state)) {
            throw ProblemException.invalidQuery("filter[state]", "open or dismissed");
        }
        List<AdvisorFinding> all = access
                .require(
                        account,
                        Permission.STREAMS_READ,
                        (scope, _) -> visible(scope, states.entries(states.read(account))))
                .stream()
                .filter(entry -> "open".equals(state) == (entry.dismissal() == null))
                .map(FindingResource::view)
                .sorted(Comparator.comparing(FindingResource::position))
                .toList();
        return paging.slice(paging.window(uri), all, FindingResource::position);
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{finding}")
    public Response get(@PathParam("account") String account, @PathParam("finding") String id) {
        return Etags.answer(view(stored(account, id).orElseThrow(ProblemException::notFound)));
    }

    @POST
    @Requires(Permission.STREAMS_READ)
    @Path("/{finding}/actions/fix")
    @Consumes("application/json")
    public FixResult fix(
            @PathParam("account") String account,
            @PathParam("finding") String id,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        FixRequest form = bodies.read(body, FixRequest.class);
        Finding finding =
                stored(account, id).orElseThrow(ProblemException::notFound).finding();
        Etags.require(ifMatch, finding.etag());
        Fix fix = sized(chosen(finding, form.fix()), form.maxBytes());
        Permission permission = fix.action().permission(finding.target());
        String org = access.require(account, permission).orgId();
        if (dryRun) {
            JsonNode removes = fixes.apply(account, finding, fix, true).at("/impact/removes");
            return new FixResult(false, view(finding, fix), removes.isObject() ? removes : null, null);
        }
        if (fix.action().needsConfirmation() && !finding.target().name().equals(form.confirm())) {
            throw ProblemException.invalidField(
                    ErrorCode.VALIDATION_FAILED,
                    "confirm",
                    "confirm",
                    "this cannot be undone; repeat the name " + finding.target().name());
        }
        advisor.check(org, account);
        requireStillFound(account, finding);
        JsonNode answer = fixes.apply(account, finding, fix, false);
        try {
            access.require(account, permission, (scope, _) -> {
                advisor.fixed(scope, account, finding);
                record(scope, "finding.fixed", account, finding, Map.of("fix", fix.id()));
                return null;
            });
            advisor.check(org, account);
        } catch (ProblemException failed) {
            // The change is made, and its answer may hold a secret that is shown only now.
            LOG.warnf("%s was not checked after a fix: %s", account, failed.toString());
        }
        return new FixResult(
                true, view(finding, fix), null, answer.path("creds").textValue());
    }

    @POST
    @Requires(Permission.STREAMS_READ)
    @Path("/{finding}/actions/dismiss")
    @Consumes("application/json")
    public Response dismiss(@PathParam("account") String account, @PathParam("finding") String id, byte[] body) {
        String reason = Objects.toString(bodies.read(body, DismissRequest.class).reason(), "")
                .strip();
        return mark(
                account,
                id,
                "finding.dismissed",
                Map.of("reason", reason),
                scope -> new Review.Dismissal(clock.instant(), scope.principal().label(), reason));
    }

    @POST
    @Requires(Permission.STREAMS_READ)
    @Path("/{finding}/actions/restore-finding")
    @Consumes("application/json")
    public Response restore(@PathParam("account") String account, @PathParam("finding") String id, byte[] body) {
        bodies.nothing(body);
        return mark(account, id, "finding.restored", Map.of(), _ -> null);
    }

    static List<Review.Entry> visible(Scope scope, List<Review.Entry> entries) {
        return entries.stream().filter(entry -> mayRead(scope, entry)).toList();
    }

    private static boolean mayRead(Scope scope, Review.Entry entry) {
        return scope.rights().allows(entry.finding().kind().read(), scope.projectId());
    }

    private Response mark(
            String account,
            String id,
            String event,
            Map<String, ?> details,
            Function<Scope, Review.Dismissal> dismissal) {
        return Etags.answer(access.require(account, Permission.STREAMS_READ, (scope, _) -> {
            AdvisorStateEntity row = states.lock(scope, account);
            Review review = states.review(row);
            Review.Entry entry =
                    review.find(id).filter(one -> mayRead(scope, one)).orElseThrow(ProblemException::notFound);
            scope.require(entry.finding().kind().write());
            Review.Dismissal next = dismissal.apply(scope);
            if ((next == null) != (entry.dismissal() == null)) {
                review = review.dismissing(entry, next);
                states.store(row, review);
                record(scope, event, account, entry.finding(), details);
            }
            return view(review.find(id).orElseThrow());
        }));
    }

    private Optional<Review.Entry> stored(String account, String id) {
        return access.require(
                account,
                Permission.STREAMS_READ,
                (scope, _) -> visible(scope, states.entries(states.read(account))).stream()
                        .filter(entry -> entry.finding().id().equals(id))
                        .findFirst());
    }

    private void requireStillFound(String account, Finding finding) {
        Review.Entry now = stored(account, finding.id())
                .orElseThrow(() -> ProblemException.of(
                        ErrorCode.STATE_CONFLICT, "The finding has ended meanwhile. Nothing was changed."));
        Etags.check(finding.etag(), now.finding().etag());
        if (!now.confirmed()) {
            throw ProblemException.of(
                    ErrorCode.UNAVAILABLE, "The broker cannot confirm the finding at the moment. Nothing was changed.");
        }
    }

    private static Fix sized(Fix fix, Long maxBytes) {
        if (maxBytes == null) {
            return fix;
        }
        if (fix.proposedMaxBytes() == null) {
            throw ProblemException.invalidField(
                    ErrorCode.VALIDATION_FAILED, "max_bytes", "value", "the fix " + fix.id() + " takes no size");
        }
        return fix.withMaxBytes(maxBytes);
    }

    private static Fix chosen(Finding finding, String id) {
        if (finding.fixes().isEmpty()) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, "This finding has no fix. " + finding.advice());
        }
        return finding.fixes().stream()
                .filter(fix -> id == null || fix.id().equals(id))
                .findFirst()
                .orElseThrow(() -> ProblemException.invalidField(
                        ErrorCode.VALIDATION_FAILED,
                        "fix",
                        "enum",
                        "one of " + finding.fixes().stream().map(Fix::id).collect(Collectors.joining(", "))));
    }

    private void record(Scope scope, String event, String account, Finding finding, Map<String, ?> more) {
        Map<String, Object> details = Audit.named(finding.target().words(), more);
        details.put("kind", finding.kind().code());
        audit.success(scope, event, "/v1/accounts/" + account + "/findings/" + finding.id(), details);
    }

    private static String position(AdvisorFinding finding) {
        String rank = switch (finding.severity()) {
            case CRITICAL -> "0";
            case WARNING -> "1";
            case INFO -> "2";
        };
        return rank + Finding.key(finding.kind(), finding.target());
    }

    private static AdvisorFinding view(Review.Entry entry) {
        Finding finding = entry.finding();
        return new AdvisorFinding(
                finding.id(),
                finding.kind(),
                finding.severity(),
                finding.target(),
                finding.title(),
                finding.summary(),
                finding.evidence(),
                finding.advice(),
                finding.fixes().stream().map(fix -> view(finding, fix)).toList(),
                entry.since(),
                entry.confirmed(),
                entry.dismissal(),
                finding.etag());
    }

    private static FindingFix view(Finding finding, Fix fix) {
        return new FindingFix(
                fix.id(),
                fix.label(),
                fix.effect(),
                fix.changes(),
                fix.action().permission(finding.target()).code(),
                fix.action().needsConfirmation() ? finding.target().name() : null,
                fix.proposedMaxBytes());
    }
}

package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Param;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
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
import jakarta.ws.rs.core.UriInfo;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jboss.resteasy.reactive.RestResponse;

/** An account's findings, their fixes and their dismissal. */
@Path("/v1/accounts/{account}/findings")
@Tag("advisor")
@Produces("application/json")
@RunOnVirtualThread
public class FindingResource {
    private static final Logger LOG = Logger.getLogger(FindingResource.class);
    private static final Pattern CURSOR_TIME = Pattern.compile("@(\\d+) ");

    private final AccountAccess access;
    private final AdvisorStates states;
    private final Advisor advisor;
    private final Fixes fixes;
    private final Paging paging;
    private final Commands commands;
    private final Clock clock;

    FindingResource(
            AccountAccess access,
            AdvisorStates states,
            Advisor advisor,
            Fixes fixes,
            Paging paging,
            Commands commands,
            Clock clock) {
        this.access = access;
        this.states = states;
        this.advisor = advisor;
        this.fixes = fixes;
        this.paging = paging;
        this.commands = commands;
        this.clock = clock;
    }

    /** A finding as it is shown. */
    @Schema
    public record AdvisorFinding(
            @Doc(value = "The same for a kind and target each time.", pattern = "^fnd_[0-9a-f]{24}$")
            String id,

            @Doc(schema = "FindingKind") FindingKind kind,
            Finding.Severity severity,
            Target target,
            String title,
            String summary,
            List<Finding.Evidence> evidence,
            String advice,

            @Doc("The recommended one first. Empty when no change that the service can make would help.")
            List<FindingFix> fixes,

            Instant since,

            @Doc("False when the last check lacked the data to decide.")
            boolean confirmed,

            @Nullable Review.Dismissal dismissal,
            String etag)
            implements Shown {}

    /** A fix as it is shown. {@code confirm} is the name that a request must repeat, or null. */
    @Schema
    public record FindingFix(
            String id,
            String label,
            @Doc("What it changes and removes.") String effect,
            List<Fix.Change> changes,
            @Doc(schema = "Permission") String permission,

            @Nullable @Doc("Set for a fix that deletes or revokes: the name that the request must repeat.")
            String confirm,

            @Nullable @Doc("The proposed byte limit, for a fix whose size the request may choose.")
            Long maxBytes) {}

    /** Without {@code fix}, the finding's first one. {@code maxBytes} replaces the size that it proposes. */
    @Schema(input = true)
    public record FixRequest(
            @Doc("The id of one of the finding's fixes; without it, the first.")
            String fix,

            @Doc("The fix's `confirm`, where it has one.") String confirm,

            @Doc("Replaces the fix's `max_bytes`. It must exceed the stream's size and its present limit.")
            Long maxBytes) {}

    /** {@code removes} is known in a dry run only, and {@code creds} comes from a fix that issues a credential. */
    @Schema
    public record FixResult(
            @Doc("False for a dry run.") boolean applied,
            FindingFix fix,

            @Nullable
            @Doc(
                    value =
                            "In a dry run: the stored messages that the fix would remove. Null where it cannot remove any.",
                    schema = "FixRemoval")
            JsonNode removes,

            @Nullable @Doc("The new credentials file, shown once.")
            String creds) {
        @Override
        public String toString() {
            return "FixResult[" + fix.id() + "]";
        }
    }

    /** Why a finding needs no action. */
    @Schema(input = true)
    public record DismissRequest(
            @Size(max = 500, message = "at most 500 characters")
            String reason) {}

    @GET
    @Requires(Permission.STREAMS_READ)
    @Endpoint(
            id = "listFindings",
            summary = "List findings, worst first",
            description = "Findings on consumers need consumers:read too, and those on credentials and edge sites "
                    + "need credentials:read.")
    public Paging.Page<AdvisorFinding> list(
            @PathParam("account") String account,
            @QueryParam("filter[state]")
                    @DefaultValue("open")
                    @Doc(
                            values = {"open", "dismissed"},
                            byDefault = "open")
                    String state,
            @QueryParam("filter[stream]") @Doc("Only those on this stream and its consumers.") String stream,
            @QueryParam("filter[consumer]") @Doc("Only those on consumers of this name.") String consumer,
            @QueryParam("filter[id]") @Doc("Only those on this connector, edge site or issuance.") String id,
            @QueryParam("filter[type]") @Doc("Only those whose target has this type.") String type,
            @Context UriInfo uri) {
        if (!List.of("open", "dismissed").contains(state)) {
            throw ProblemException.invalidQuery("filter[state]", "open or dismissed");
        }
        Predicate<Target> wanted = filter(stream, (target, name) -> name.equals(target.stream()))
                .and(filter(consumer, Target::isConsumer))
                .and(filter(id, Target::belongsTo))
                .and(ofType(type));
        List<Review.Entry> all =
                access.require(account, (scope, _) -> visible(scope, states.entries(states.read(account)))).stream()
                        .filter(entry -> "open".equals(state) == (entry.dismissal() == null))
                        .filter(entry -> wanted.test(entry.finding().target()))
                        .toList();
        Paging.Page<Review.Entry> page = page(paging.window(uri), all);
        return new Paging.Page<>(page.data().stream().map(FindingResource::view).toList(), page.page());
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{finding}")
    @Endpoint(id = "getFinding", summary = "Read a finding")
    public RestResponse<AdvisorFinding> get(@PathParam("account") String account, @PathParam("finding") String id) {
        return Etags.ok(view(stored(account, id).orElseThrow(ProblemException::notFound)));
    }

    @POST
    @Requires(Permission.STREAMS_READ)
    @Path("/{finding}/actions/fix")
    @Consumes("application/json")
    @Endpoint(
            id = "fixFinding",
            summary = "Apply a fix",
            description = "Needs the fix's own permission too. The account is checked first: a finding that has "
                    + "ended gives 409, and one whose target or fix has changed gives 412. A repeat after a "
                    + "success gives 404.",
            dryRun = true,
            parameters = "IfMatchRequired")
    @Param(
            name = "Idempotency-Key",
            in = "header",
            doc = @Doc(value = "Required for the fix that issues a credential.", maxLength = 255))
    @Returns(dryRun = "FixResult")
    public RestResponse<FixResult> fix(
            @PathParam("account") String account,
            @PathParam("finding") String id,
            @HeaderParam("If-Match") String ifMatch,
            @Doc(optional = true) Body<FixRequest> body) {
        FixRequest form = body.read();
        Finding finding =
                stored(account, id).orElseThrow(ProblemException::notFound).finding();
        Etags.require(ifMatch, finding.etag());
        Fix fix = sized(chosen(finding, form.fix()), form.maxBytes());
        String org = access.require(account, fix.action().permission(finding.target()))
                .orgId();
        return commands.of(() -> apply(org, account, finding, fix, form.confirm()))
                .plan(() -> {
                    JsonNode removes = fixes.apply(account, finding, fix).at("/impact/removes");
                    return new FixResult(false, view(finding, fix), removes.isObject() ? removes : null, null);
                })
                .ok();
    }

    private FixResult apply(String org, String account, Finding finding, Fix fix, String confirm) {
        if (fix.action().needsConfirmation() && !finding.target().name().equals(confirm)) {
            throw ProblemException.invalid(
                    "confirm",
                    "confirm",
                    "this cannot be undone; repeat the name " + finding.target().name());
        }
        advisor.check(org, account);
        requireStillFound(account, finding);
        JsonNode answer = fixes.apply(account, finding, fix);
        try {
            access.require(account, fix.action().permission(finding.target()), (scope, _) -> {
                advisor.fixed(scope, account, finding, fix);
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
    @Endpoint(
            id = "dismissFinding",
            summary = "Dismiss a finding until it ends or gets worse",
            description = "Needs streams:write, consumers:write or credentials:write too, by its target.")
    public RestResponse<AdvisorFinding> dismiss(
            @PathParam("account") String account,
            @PathParam("finding") String id,
            @Doc(optional = true) Body<DismissRequest> body) {
        String reason = Objects.toString(body.read().reason(), "").strip();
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
    @Endpoint(
            id = "restoreFinding",
            summary = "Take a dismissal back",
            description = "Needs the same permissions as dismissing.")
    public RestResponse<AdvisorFinding> restore(
            @PathParam("account") String account, @PathParam("finding") String id, Body<Void> body) {
        body.requireEmpty();
        return mark(account, id, "finding.restored", Map.of(), _ -> null);
    }

    static List<Review.Entry> visible(Scope scope, List<Review.Entry> entries) {
        return entries.stream().filter(entry -> mayRead(scope, entry)).toList();
    }

    private static boolean mayRead(Scope scope, Review.Entry entry) {
        return scope.rights().allows(entry.finding().kind().read(), scope.projectId());
    }

    private RestResponse<AdvisorFinding> mark(
            String account,
            String id,
            String event,
            Map<String, ?> details,
            Function<Scope, Review.Dismissal> dismissal) {
        return commands.inTransaction(account, scope -> {
                    access.check(scope, account);
                    AdvisorStateEntity row = states.lock(scope, account);
                    Review review = states.review(row);
                    Review.Entry entry =
                            review.find(id).filter(one -> mayRead(scope, one)).orElseThrow(ProblemException::notFound);
                    Finding finding = entry.finding();
                    scope.require(finding.kind().write());
                    Review.Dismissal next = dismissal.apply(scope);
                    if ((next == null) == (entry.dismissal() == null)) {
                        return Outcome.of(view(entry));
                    }
                    Review changed = review.dismissing(entry, next);
                    states.store(row, changed);
                    return Outcome.of(view(changed.find(id).orElseThrow()))
                            .audited(event, finding.path(account), finding.auditDetails(details));
                })
                .ok();
    }

    private Optional<Review.Entry> stored(String account, String id) {
        return access.require(
                account,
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
            throw ProblemException.invalid("max_bytes", "the fix " + fix.id() + " takes no size");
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
                .orElseThrow(() -> ProblemException.invalid(
                        "fix",
                        "enum",
                        "one of " + finding.fixes().stream().map(Fix::id).collect(Collectors.joining(", "))));
    }

    private static Predicate<Target> filter(String typed, BiPredicate<Target, String> matches) {
        return target -> typed == null || typed.isBlank() || matches.test(target, typed.strip());
    }

    private static Predicate<Target> ofType(String typed) {
        List<String> types =
                Stream.of(Target.Type.values()).map(Target.Type::code).toList();
        if (typed != null && !typed.isBlank() && !types.contains(typed.strip())) {
            throw ProblemException.invalidQuery("filter[type]", "must be one of " + String.join(", ", types));
        }
        return filter(typed, (target, code) -> target.type().code().equals(code));
    }

    /** A cursor starts with the time of the first page's order, so that later checks move no finding between pages. */
    private Paging.Page<Review.Entry> page(Window window, List<Review.Entry> entries) {
        Matcher cursor = CURSOR_TIME.matcher(Objects.toString(window.after(), ""));
        long time = cursor.lookingAt()
                ? Long.parseLong(cursor.group(1))
                : entries.stream()
                        .flatMap(entry -> entry.formerRanks().stream())
                        .mapToLong(Review.FormerRank::untilMillis)
                        .max()
                        .orElse(0);
        Function<Review.Entry, String> position = entry -> "@" + time + " " + entry.positionAt(time);
        Map<String, Review.Entry> sorted = new TreeMap<>();
        entries.forEach(entry -> sorted.put(position.apply(entry), entry));
        return paging.slice(window, List.copyOf(sorted.values()), position);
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

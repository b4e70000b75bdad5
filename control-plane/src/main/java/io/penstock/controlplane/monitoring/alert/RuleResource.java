package io.penstock.controlplane.monitoring.alert;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.command.Answer;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Change;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.monitoring.advisor.AdvisorStates;
import io.penstock.controlplane.monitoring.advisor.Codes;
import io.penstock.controlplane.monitoring.advisor.StoredJson;
import io.penstock.controlplane.monitoring.history.Samples;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jboss.resteasy.reactive.RestResponse;

/** An account's alert rules. */
@Path("/v1")
@Tag("alerts")
@Produces("application/json")
@RunOnVirtualThread
public class RuleResource {
    private static final int MAX_CHANNELS = 5;
    private static final String PATH = "/v1/alert-rules/";

    private final Caller caller;
    private final Locator locator;
    private final AccountAccess access;
    private final RuleRepository rows;
    private final ChannelRepository channels;
    private final AdvisorStates advisor;
    private final Alerting alerting;
    private final RuleWarnings warnings;
    private final Samples samples;
    private final AlertLimits limits;
    private final StoredJson json;
    private final Paging paging;
    private final Bodies bodies;
    private final Commands commands;
    private final Ids ids;
    private final Clock clock;

    RuleResource(
            Caller caller,
            Locator locator,
            AccountAccess access,
            RuleRepository rows,
            ChannelRepository channels,
            AdvisorStates advisor,
            Alerting alerting,
            RuleWarnings warnings,
            Samples samples,
            AlertLimits limits,
            StoredJson json,
            Paging paging,
            Bodies bodies,
            Commands commands,
            Ids ids,
            Clock clock) {
        this.caller = caller;
        this.locator = locator;
        this.access = access;
        this.rows = rows;
        this.channels = channels;
        this.advisor = advisor;
        this.alerting = alerting;
        this.warnings = warnings;
        this.samples = samples;
        this.limits = limits;
        this.json = json;
        this.paging = paging;
        this.bodies = bodies;
        this.commands = commands;
        this.ids = ids;
        this.clock = clock;
    }

    /** A rule as it is shown. */
    @Schema
    public record AlertRule(
            @Doc(id = "rule") String id,
            String accountId,
            @Doc(schema = "DisplayName") String name,
            boolean enabled,

            @Doc(
                    value = "For a rule without a metric. Empty means every warning and critical finding.",
                    schema = "FindingKind")
            List<String> findings,

            @Nullable @Doc(value = "Null for a rule on findings.", schema = "AlertMetric")
            String metric,

            @Nullable @Doc("Only this stream and its consumers.")
            String stream,

            @Nullable @Doc("Only consumers of this name. Without it, a threshold covers durable consumers.")
            String consumer,

            @Doc(values = {"above", "below"}) String operator,
            @Nullable @Doc("In the metric's unit.") Long threshold,

            @Nullable @Doc("A share of the metric's limit, in place of threshold.")
            Integer thresholdPercent,

            @Doc("How long the condition must hold before the rule fires. At most 168h.")
            String duration,

            @Doc(maxItems = 5) List<String> channelIds,

            @Doc("Why the rule cannot fire in the account as it is now. Empty also when the broker could "
                    + "not tell.")
            List<String> warnings,

            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Shown {}

    /** A rule's fields. The numbers are decimals so that a fraction is refused and not cut off. */
    @Schema(input = true)
    public record AlertRuleCreate(
            @Doc(schema = "DisplayName") @NotNull(message = "a name is needed")
            String name,

            Boolean enabled,

            @Doc(
                    value = "For a rule without a metric. Empty means every warning and critical finding.",
                    schema = "FindingKind")
            List<String> findings,

            @Nullable @Doc(value = "Null for a rule on findings.", schema = "AlertMetric")
            String metric,

            @Nullable @Doc("Only this stream and its consumers.")
            String stream,

            @Nullable @Doc("Only consumers of this name. Without it, a threshold covers durable consumers.")
            String consumer,

            @Doc(values = {"above", "below"}) String operator,

            @Nullable @Doc(value = "In the metric's unit.", type = "integer")
            BigDecimal threshold,

            @Nullable @Doc(value = "A share of the metric's limit, in place of threshold.", type = "integer")
            BigDecimal thresholdPercent,

            @Doc("How long the condition must hold before the rule fires. At most 168h.")
            String duration,

            @Size(max = MAX_CHANNELS, message = "at most " + MAX_CHANNELS + " channels")
            List<String> channelIds) {}

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/accounts/{account}/alert-rules")
    @Endpoint(id = "listAlertRules", summary = "List alert rules")
    public Paging.Page<AlertRule> list(@PathParam("account") String account, @Context UriInfo uri) {
        Window window = paging.window(uri);
        List<RuleEntity> found =
                access.require(account, (scope, _) -> rows.window(scope, "accountId", account, window));
        Function<Condition, List<String>> warned = warnings.about(
                access.require(account).orgId(),
                account,
                found.stream().map(this::condition).toList());
        return paging.page(window, found, row -> row.id, row -> view(row, warned));
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/accounts/{account}/alert-rules")
    @Consumes("application/json")
    @Endpoint(id = "createAlertRule", summary = "Create an alert rule", parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<AlertRule> create(@PathParam("account") String account, Body<AlertRuleCreate> body) {
        AlertRuleCreate form = body.read();
        Function<Condition, List<String>> warned =
                warnings.about(access.require(account).orgId(), account, List.of(RuleForms.condition(form)));
        return change(account, (scope, _) -> {
                    if (rows.countLiving(scope.orgId()) >= limits.rules()) {
                        throw ProblemException.of(
                                ErrorCode.STATE_CONFLICT,
                                "An organisation has at most " + limits.rules() + " alert rules. Delete one first.");
                    }
                    RuleEntity row = new RuleEntity();
                    row.id = ids.next("rule");
                    row.orgId = scope.orgId();
                    row.accountId = account;
                    row.createdAt = clock.instant();
                    row.updatedAt = row.createdAt;
                    fill(row, form);
                    rows.persistAndFlush(row);
                    locator.add(row.id, row.orgId, account);
                    return audited(Outcome.of(view(row, warned)), "created", row);
                })
                .once(body)
                .created(PATH);
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/alert-rules/{rule}")
    @Endpoint(id = "getAlertRule", summary = "Read an alert rule")
    public RestResponse<AlertRule> get(@PathParam("rule") String id) {
        return Etags.ok(withWarnings(access.require(accountOf(id), (scope, _) -> rows.get(scope, id))));
    }

    @PATCH
    @Requires(Permission.STREAMS_WRITE)
    @Path("/alert-rules/{rule}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(id = "updateAlertRule", summary = "Change an alert rule")
    public RestResponse<AlertRule> update(
            @PathParam("rule") String id,
            @HeaderParam("If-Match") String ifMatch,
            @Doc(schema = "AlertRulePatch") Body<ObjectNode> body) {
        ObjectNode patch = body.object();
        return change(accountOf(id), (scope, owner) -> {
                    RuleEntity row = rows.get(scope, id);
                    Etags.check(ifMatch, Etags.ofVersion(row.version));
                    ObjectNode before = fields(row);
                    fill(
                            row,
                            bodies.read(
                                    before.deepCopy().setAll(patch).toString().getBytes(StandardCharsets.UTF_8),
                                    AlertRuleCreate.class));
                    if (fields(row).equals(before)) {
                        return Outcome.of(row);
                    }
                    row.updatedAt = clock.instant();
                    rows.flush();
                    alerting.ruleChanged(owner, row, !row.enabled);
                    return audited(Outcome.of(row), "updated", row);
                })
                .answer(row -> Answer.of(200, withWarnings(row)));
    }

    @DELETE
    @Requires(Permission.STREAMS_WRITE)
    @Path("/alert-rules/{rule}")
    @Endpoint(id = "deleteAlertRule", summary = "Delete an alert rule and close its alerts")
    public RestResponse<Object> delete(@PathParam("rule") String id, @HeaderParam("If-Match") String ifMatch) {
        return change(accountOf(id), (scope, owner) -> {
                    RuleEntity row = rows.get(scope, id);
                    Etags.check(ifMatch, Etags.ofVersion(row.version));
                    alerting.ruleChanged(owner, row, true);
                    rows.delete(row);
                    locator.remove(id);
                    return audited(Outcome.deleted(row), "deleted", row);
                })
                .noContent();
    }

    private <T> Change<T> change(String account, BiFunction<Scope, AccountEntity, Outcome<T>> work) {
        return commands.staged(() -> {
            samples.wake(access.require(account).orgId(), account);
            return commands.inTransaction(account, scope -> {
                AccountEntity owner = access.check(scope, account);
                // A check takes the locks in this order too.
                advisor.lock(scope, account);
                channels.lock(scope.orgId());
                return work.apply(scope, owner);
            });
        });
    }

    private void fill(RuleEntity row, AlertRuleCreate form) {
        Set<String> known = channels.list("orgId", row.orgId).stream()
                .map(channel -> channel.id)
                .collect(Collectors.toSet());
        List<String> wanted = Objects.requireNonNullElse(form.channelIds(), List.<String>of()).stream()
                .distinct()
                .toList();
        RuleForms.refuseIf(!known.containsAll(wanted), "channel_ids", "the organisation has no such channel");
        row.condition = json.write(RuleForms.condition(form));
        row.name = Names.display(form.name());
        row.enabled = !Boolean.FALSE.equals(form.enabled());
        row.channelIds = wanted;
    }

    /** The fields that a request can set. */
    private ObjectNode fields(RuleEntity row) {
        return json.read(json.write(view(row, _ -> List.of())), ObjectNode.class)
                .without(List.of("id", "account_id", "warnings", "created_at", "updated_at", "etag"));
    }

    private <T> Outcome<T> audited(Outcome<T> outcome, String verb, RuleEntity row) {
        return outcome.audited("alert_rule." + verb, PATH + row.id, Map.of("name", row.name, "rule", fields(row)));
    }

    /** Asks the broker, so it runs outside a transaction. */
    private AlertRule withWarnings(RuleEntity row) {
        return view(row, warnings.about(row.orgId, row.accountId, List.of(condition(row))));
    }

    private Condition condition(RuleEntity row) {
        return json.read(row.condition, Condition.class);
    }

    private AlertRule view(RuleEntity row, Function<Condition, List<String>> warned) {
        Condition condition = condition(row);
        return new AlertRule(
                row.id,
                row.accountId,
                row.name,
                row.enabled,
                condition.findings(),
                Codes.of(condition.metric()),
                condition.stream(),
                condition.consumer(),
                condition.below() ? "below" : "above",
                condition.threshold(),
                condition.thresholdPercent(),
                condition.duration(),
                row.channelIds,
                warned.apply(condition),
                row.createdAt,
                row.updatedAt,
                Etags.ofVersion(row.version));
    }

    private String accountOf(String id) {
        return caller.onResource(id, scope -> rows.get(scope, id).accountId);
    }
}

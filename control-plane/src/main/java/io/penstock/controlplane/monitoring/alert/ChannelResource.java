package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.clients.command.Answer;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Change;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.monitoring.advisor.Codes;
import io.penstock.controlplane.monitoring.advisor.StoredJson;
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
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.egress.WebhookUrl;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotNull;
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
import java.time.Instant;
import java.util.function.Function;
import org.jboss.resteasy.reactive.RestResponse;

/** An organisation's notification channels and their delivery logs. */
@Path("/v1/orgs/{org}/notification-channels")
@Tag("alerts")
@Produces("application/json")
@RunOnVirtualThread
public class ChannelResource {
    private final RequestInfo request;
    private final Caller caller;
    private final ChannelRepository rows;
    private final DeliveryRepository deliveries;
    private final Channels channels;
    private final Destinations destinations;
    private final Outbox outbox;
    private final StoredJson json;
    private final Paging paging;
    private final Commands commands;

    ChannelResource(
            RequestInfo request,
            Caller caller,
            ChannelRepository rows,
            DeliveryRepository deliveries,
            Channels channels,
            Destinations destinations,
            Outbox outbox,
            StoredJson json,
            Paging paging,
            Commands commands) {
        this.request = request;
        this.caller = caller;
        this.rows = rows;
        this.deliveries = deliveries;
        this.channels = channels;
        this.destinations = destinations;
        this.outbox = outbox;
        this.json = json;
        this.paging = paging;
        this.commands = commands;
    }

    /** A channel as it is shown. {@code secret} is set only in the answer that made it. */
    @Schema
    public record NotificationChannel(
            @Doc(id = "chan") String id,
            @Doc(id = "org") String organizationId,
            @Doc(schema = "DisplayName") String name,

            @Doc(values = {"email", "webhook", "slack", "pagerduty"})
            String type,

            @Nullable String email,

            @Nullable
            @Doc("Without its path for a caller who lacks accounts:write in the organisation. Null for "
                    + "email and slack.")
            String url,

            boolean enabled,

            @Doc("False while an e-mail address is neither a member's nor confirmed.")
            boolean confirmed,

            @Nullable @Doc("A webhook's signing secret, only in the answer that made it.")
            String secret,

            @Doc("Rises whenever the signing secret, Slack URL or routing key is written.")
            long secretsVersion,

            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Shown {
        @Override
        public String toString() {
            return "NotificationChannel[" + id + "]";
        }
    }

    /** A new channel. */
    @Schema(input = true)
    public record NotificationChannelCreate(
            @Doc(schema = "DisplayName") @NotNull(message = "a name is needed")
            String name,

            @Doc(
                    values = {"email", "webhook", "slack", "pagerduty"},
                    required = true)
            String type,

            @Doc("For the type email.") String email,

            @Doc(
                    value = "For the type webhook: https, on a public address. For pagerduty: the integration's URL, "
                            + "such as https://events.pagerduty.com/v2/enqueue.",
                    maxLength = 2000)
            String url,

            @Doc(value = "For the type slack: the URL of an incoming webhook. It is never returned.", maxLength = 2000)
            String slackUrl,

            @Doc("For the type pagerduty: the key of an Events API v2 integration. It is never returned, "
                    + "and a new url needs it again.")
            String routingKey,

            Boolean enabled)
            implements Destinations.Form {
        @Override
        public String toString() {
            return "NotificationChannelCreate[" + name + "]";
        }
    }

    /** What may be changed. */
    @Schema(input = true)
    public record NotificationChannelPatch(
            @Doc(schema = "DisplayName") String name,

            @Doc("For the type email.") String email,

            @Doc(
                    value = "For the type webhook: https, on a public address. For pagerduty: the integration's URL, "
                            + "such as https://events.pagerduty.com/v2/enqueue.",
                    maxLength = 2000)
            String url,

            @Doc(value = "For the type slack: the URL of an incoming webhook. It is never returned.", maxLength = 2000)
            String slackUrl,

            @Doc("For the type pagerduty: the key of an Events API v2 integration. It is never returned, "
                    + "and a new url needs it again.")
            String routingKey,

            @Nullable Boolean enabled)
            implements Destinations.Form {
        @Override
        public String toString() {
            return "NotificationChannelPatch[" + name + "]";
        }
    }

    /** The code from the confirmation mail. */
    @Schema(input = true)
    public record ChannelConfirmation(
            @NotNull(message = "the code is needed") String code) {}

    /** A notice on its way to one channel. */
    @Schema
    public record AlertDelivery(
            @Doc(value = "A webhook's `webhook-id`.", id = "msg")
            String id,

            @Doc(values = {"alert.firing", "alert.resolved", "test"})
            String event,

            String subject,
            @Nullable String alertId,

            @Doc(values = {"pending", "delivered", "failed", "dropped"})
            String state,

            int attempts,

            @Nullable @Doc("The HTTP status of the last attempt.")
            Integer status,

            @Nullable String error,
            Instant createdAt,
            @Nullable Instant nextAttemptAt,
            @Nullable Instant finishedAt) {}

    @GET
    @Requires(value = Permission.STREAMS_READ, somewhere = true)
    @Endpoint(id = "listNotificationChannels", summary = "List notification channels")
    public Paging.Page<NotificationChannel> list(@PathParam("org") String org, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return caller.onOrganization(
                org,
                scope -> paging.page(
                        window,
                        rows.window(scope, "orgId", org, window),
                        row -> row.id,
                        row -> view(scope, row, null)));
    }

    @POST
    @Requires(Permission.ACCOUNTS_WRITE)
    @Consumes("application/json")
    @Endpoint(
            id = "createNotificationChannel",
            summary = "Create a notification channel",
            description = "A webhook needs an Idempotency-Key, and only the first answer has its secret. An e-mail "
                    + "address that belongs to no member gets a code to confirm it.",
            parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<NotificationChannel> create(
            @PathParam("org") String org, Body<NotificationChannelCreate> body) {
        NotificationChannelCreate form = body.read();
        ChannelEntity.Type type = Codes.parse(ChannelEntity.Type.class, "type", form.type());
        boolean enabled = !Boolean.FALSE.equals(form.enabled());
        Change<Saved> change = commands.staged(() -> {
            Destinations.Destination target = destinations.ofNew(type, form);
            return change(org, scope -> channels.create(scope, form.name(), type, target, enabled));
        });
        return (type == ChannelEntity.Type.WEBHOOK ? change.onceRequired(body) : change.once(body))
                .answer(saved ->
                        saved.answer(201).at(Channels.path(org) + saved.shown().id()));
    }

    @GET
    @Requires(value = Permission.STREAMS_READ, somewhere = true)
    @Path("/{channel}")
    @Endpoint(id = "getNotificationChannel", summary = "Read a notification channel")
    public RestResponse<NotificationChannel> get(@PathParam("org") String org, @PathParam("channel") String id) {
        return Etags.ok(caller.onOrganization(org, scope -> view(scope, rows.get(scope, id), null)));
    }

    @PATCH
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/{channel}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(id = "updateNotificationChannel", summary = "Change a notification channel")
    public RestResponse<NotificationChannel> update(
            @PathParam("org") String org,
            @PathParam("channel") String id,
            @HeaderParam("If-Match") String ifMatch,
            Body<NotificationChannelPatch> body) {
        NotificationChannelPatch patch = body.read();
        Boolean enabled = body.object().path("enabled").isNull() ? Boolean.TRUE : patch.enabled();
        Destinations.Destination target =
                destinations.ofChanged(caller.onOrganization(org, scope -> rows.get(scope, id)), patch);
        return change(org, scope -> channels.update(scope, locked(scope, id, ifMatch), patch.name(), target, enabled))
                .answer(saved -> saved.answer(200));
    }

    @DELETE
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/{channel}")
    @Endpoint(id = "deleteNotificationChannel", summary = "Delete a channel that no rule uses")
    public RestResponse<Object> delete(
            @PathParam("org") String org, @PathParam("channel") String id, @HeaderParam("If-Match") String ifMatch) {
        return commands.inOrganization(org, scope -> {
                    channels.delete(scope, locked(scope, id, ifMatch));
                    return Outcome.of(null);
                })
                .noContent();
    }

    @POST
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/{channel}/actions/rotate")
    @Consumes("application/json")
    @Endpoint(
            id = "rotateNotificationChannel",
            summary = "Replace a webhook's secret",
            description = "The old secret signs nothing from now on.")
    @Param(
            name = "Idempotency-Key",
            in = "header",
            doc = @Doc(value = "Required. Only the first answer has the secret.", maxLength = 255))
    public RestResponse<NotificationChannel> rotate(
            @PathParam("org") String org, @PathParam("channel") String id, Body<Void> body) {
        body.requireEmpty();
        return change(org, scope -> channels.rotateSecret(scope, locked(scope, id, null)))
                .onceRequired(body)
                .answer(saved -> saved.answer(200));
    }

    @POST
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/{channel}/actions/send-code")
    @Consumes("application/json")
    @Endpoint(id = "sendNotificationChannelCode", summary = "Mail a new confirmation code")
    @Param(
            name = "Idempotency-Key",
            in = "header",
            doc = @Doc(value = "A repeat with the same key sends no second mail.", maxLength = 255))
    public RestResponse<NotificationChannel> sendCode(
            @PathParam("org") String org, @PathParam("channel") String id, Body<Void> body) {
        body.requireEmpty();
        return change(org, scope -> channels.sendCode(scope, locked(scope, id, null)))
                .once(body)
                .answer(saved -> saved.answer(200));
    }

    @POST
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/{channel}/actions/confirm")
    @Consumes("application/json")
    @Endpoint(id = "confirmNotificationChannel", summary = "Confirm an e-mail address with its code")
    public RestResponse<NotificationChannel> confirm(
            @PathParam("org") String org, @PathParam("channel") String id, Body<ChannelConfirmation> body) {
        String code = body.read().code();
        return commands.inOrganization(org, scope -> {
                    ChannelEntity row = locked(scope, id, null);
                    channels.confirm(scope, row, code);
                    return Outcome.of(view(scope, row, null));
                })
                .ok();
    }

    @POST
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/{channel}/actions/test")
    @Consumes("application/json")
    @Endpoint(
            id = "testNotificationChannel",
            summary = "Send a test notice",
            description = "It is tried once. The channel's deliveries show the result.",
            parameters = "IdemKey")
    @Returns(status = 202)
    public RestResponse<AlertDelivery> test(
            @PathParam("org") String org, @PathParam("channel") String id, Body<Void> body) {
        body.requireEmpty();
        return commands.inOrganization(org, scope -> {
                    ChannelEntity row = locked(scope, id, null);
                    AlertDelivery queued = view(outbox.test(row));
                    channels.record(scope, "tested", row);
                    return Outcome.of(queued);
                })
                .once(body)
                .answer(queued -> Answer.of(202, queued));
    }

    /** The log names alerts of every project, so a role in one project is not enough. */
    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{channel}/deliveries")
    @Endpoint(id = "listAlertDeliveries", summary = "List a channel's deliveries, newest first")
    public Paging.Page<AlertDelivery> deliveries(
            @PathParam("org") String org, @PathParam("channel") String id, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return caller.onOrganization(
                org,
                scope -> paging.page(
                        window,
                        deliveries.newest(scope, "channelId", rows.get(scope, id).id, window),
                        row -> row.id,
                        this::view));
    }

    /** A changed channel as its first answer shows it, and as a repeat does, without the secret. */
    private record Saved(Channels.Changed changed, NotificationChannel shown, NotificationChannel stored) {
        Answer<NotificationChannel> answer(int status) {
            return Answer.of(status, shown).replayedAs(stored);
        }
    }

    private Change<Saved> change(String org, Function<Scope, Channels.Changed> work) {
        return commands.inOrganization(org, scope -> {
                    Channels.Changed changed = work.apply(scope);
                    return Outcome.of(new Saved(
                            changed, view(scope, changed.row(), changed.secret()), view(scope, changed.row(), null)));
                })
                .afterCommit(saved -> channels.mail(saved.changed(), request.principal()));
    }

    private ChannelEntity locked(Scope scope, String id, String ifMatch) {
        rows.lock(scope.orgId());
        ChannelEntity row = rows.get(scope, id);
        Etags.check(ifMatch, Etags.ofVersion(row.version));
        return row;
    }

    /** A URL's path may hold a receiver's secret, so only who may change the channel sees it. */
    private NotificationChannel view(Scope scope, ChannelEntity row, String secret) {
        boolean byMail = row.type == ChannelEntity.Type.EMAIL;
        boolean whole = byMail || scope.rights().allows(Permission.ACCOUNTS_WRITE, null);
        String target = whole ? row.target : WebhookUrl.parse(row.target).origin();
        return new NotificationChannel(
                row.id,
                row.orgId,
                row.name,
                Codes.of(row.type),
                byMail ? target : null,
                byMail || row.type == ChannelEntity.Type.SLACK ? null : target,
                row.enabled,
                rows.mayReceive(row),
                secret,
                row.secretsVersion,
                row.createdAt,
                row.updatedAt,
                Etags.ofVersion(row.version));
    }

    private AlertDelivery view(DeliveryEntity row) {
        Notice notice = json.read(row.notice, Notice.class);
        return new AlertDelivery(
                row.id,
                notice.type(),
                notice.subject(),
                row.alertId,
                Codes.of(row.state),
                row.attempts,
                row.status,
                row.error,
                row.createdAt,
                row.dueAt,
                row.finishedAt);
    }
}

package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.monitoring.advisor.Codes;
import io.penstock.controlplane.monitoring.advisor.StoredJson;
import io.penstock.controlplane.monitoring.webhook.WebhookUrl;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.support.web.Etags;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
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
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.Supplier;

/** An organisation's notification channels and their delivery logs. */
@Path("/v1/orgs/{org}/notification-channels")
@Produces("application/json")
@RunOnVirtualThread
public class ChannelResource {
    private final RequestInfo request;
    private final Tenancy tenancy;
    private final ChannelRepository rows;
    private final DeliveryRepository deliveries;
    private final Channels channels;
    private final Destinations destinations;
    private final Outbox outbox;
    private final StoredJson json;
    private final Paging paging;
    private final Bodies bodies;
    private final Idempotency idempotency;

    ChannelResource(
            RequestInfo request,
            Tenancy tenancy,
            ChannelRepository rows,
            DeliveryRepository deliveries,
            Channels channels,
            Destinations destinations,
            Outbox outbox,
            StoredJson json,
            Paging paging,
            Bodies bodies,
            Idempotency idempotency) {
        this.request = request;
        this.tenancy = tenancy;
        this.rows = rows;
        this.deliveries = deliveries;
        this.channels = channels;
        this.destinations = destinations;
        this.outbox = outbox;
        this.json = json;
        this.paging = paging;
        this.bodies = bodies;
        this.idempotency = idempotency;
    }

    /** A channel as it is shown. {@code secret} is set only in the answer that made it. */
    public record NotificationChannel(
            String id,
            String organizationId,
            String name,
            String type,
            String email,
            String url,
            boolean enabled,
            boolean confirmed,
            String secret,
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
    public record NotificationChannelCreate(
            @NotNull(message = "a name is needed") @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            String type,
            String email,
            String url,
            String slackUrl,
            String routingKey,
            Boolean enabled)
            implements Destinations.Form {
        @Override
        public String toString() {
            return "NotificationChannelCreate[" + name + "]";
        }
    }

    /** What may be changed. */
    public record NotificationChannelPatch(
            @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            String email,
            String url,
            String slackUrl,
            String routingKey,
            Boolean enabled)
            implements Destinations.Form {
        @Override
        public String toString() {
            return "NotificationChannelPatch[" + name + "]";
        }
    }

    /** The code from the confirmation mail. */
    public record ChannelConfirmation(
            @NotNull(message = "the code is needed") String code) {}

    /** A notice on its way to one channel. */
    public record AlertDelivery(
            String id,
            String event,
            String subject,
            String alertId,
            String state,
            int attempts,
            Integer status,
            String error,
            Instant createdAt,
            Instant nextAttemptAt,
            Instant finishedAt) {}

    @GET
    @Requires(value = Permission.STREAMS_READ, somewhere = true)
    public Paging.Page<NotificationChannel> list(@PathParam("org") String org, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return within(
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
    public Response create(@PathParam("org") String org, byte[] body) {
        NotificationChannelCreate form = bodies.read(body, NotificationChannelCreate.class);
        ChannelEntity.Type type = Codes.parse(ChannelEntity.Type.class, "type", form.type());
        Supplier<Idempotency.Answer> work = () -> {
            Destinations.Destination target = destinations.ofNew(type, form);
            return change(
                    org,
                    scope -> channels.create(scope, form.name(), type, target, !Boolean.FALSE.equals(form.enabled())),
                    201);
        };
        return type == ChannelEntity.Type.WEBHOOK ? idempotency.onceRequired(body, work) : idempotency.once(body, work);
    }

    @GET
    @Requires(value = Permission.STREAMS_READ, somewhere = true)
    @Path("/{channel}")
    public Response get(@PathParam("org") String org, @PathParam("channel") String id) {
        return Etags.answer(within(org, scope -> view(scope, rows.get(scope, id), null)));
    }

    @PATCH
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/{channel}")
    @Consumes({"application/merge-patch+json", "application/json"})
    public Response update(
            @PathParam("org") String org,
            @PathParam("channel") String id,
            @HeaderParam("If-Match") String ifMatch,
            byte[] body) {
        NotificationChannelPatch patch = bodies.read(body, NotificationChannelPatch.class);
        Boolean enabled = bodies.object(body).path("enabled").isNull() ? Boolean.TRUE : patch.enabled();
        Destinations.Destination target = destinations.ofChanged(within(org, scope -> rows.get(scope, id)), patch);
        Idempotency.Answer answer = change(
                org, scope -> channels.update(scope, locked(scope, id, ifMatch), patch.name(), target, enabled), 200);
        return Response.ok(answer.entity()).header("ETag", answer.etag()).build();
    }

    @DELETE
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/{channel}")
    public Response delete(
            @PathParam("org") String org, @PathParam("channel") String id, @HeaderParam("If-Match") String ifMatch) {
        return within(org, scope -> {
            channels.delete(scope, locked(scope, id, ifMatch));
            return Response.noContent().build();
        });
    }

    @POST
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/{channel}/actions/rotate")
    @Consumes("application/json")
    public Response rotate(@PathParam("org") String org, @PathParam("channel") String id, byte[] body) {
        bodies.nothing(body);
        return idempotency.onceRequired(
                body, () -> change(org, scope -> channels.rotateSecret(scope, locked(scope, id, null)), 200));
    }

    @POST
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/{channel}/actions/send-code")
    @Consumes("application/json")
    public Response sendCode(@PathParam("org") String org, @PathParam("channel") String id, byte[] body) {
        bodies.nothing(body);
        return idempotency.once(
                body, () -> change(org, scope -> channels.sendCode(scope, locked(scope, id, null)), 200));
    }

    @POST
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/{channel}/actions/confirm")
    @Consumes("application/json")
    public Response confirm(@PathParam("org") String org, @PathParam("channel") String id, byte[] body) {
        String code = bodies.read(body, ChannelConfirmation.class).code();
        return Etags.answer(within(org, scope -> {
            ChannelEntity row = locked(scope, id, null);
            channels.confirm(scope, row, code);
            return view(scope, row, null);
        }));
    }

    @POST
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/{channel}/actions/test")
    @Consumes("application/json")
    public Response test(@PathParam("org") String org, @PathParam("channel") String id, byte[] body) {
        bodies.nothing(body);
        return idempotency.once(
                body,
                () -> within(org, scope -> {
                    ChannelEntity row = locked(scope, id, null);
                    AlertDelivery queued = view(outbox.test(row));
                    channels.record(scope, "tested", row);
                    return idempotency.settle(new Idempotency.Answer(202, queued, queued, null, null));
                }));
    }

    /** The log names alerts of every project, so a role in one project is not enough. */
    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{channel}/deliveries")
    public Paging.Page<AlertDelivery> deliveries(
            @PathParam("org") String org, @PathParam("channel") String id, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return within(
                org,
                scope -> paging.page(
                        window,
                        deliveries.newest(scope, "channelId", rows.get(scope, id).id, window),
                        row -> row.id,
                        this::view));
    }

    private Idempotency.Answer change(String org, Function<Scope, Channels.Changed> work, int status) {
        record Done(Channels.Changed changed, Idempotency.Answer answer) {}
        Done done = within(org, scope -> {
            Channels.Changed changed = work.apply(scope);
            NotificationChannel stored = view(scope, changed.row(), null);
            String location = status == 201 ? Channels.path(org) + stored.id() : null;
            return new Done(
                    changed,
                    idempotency.settle(new Idempotency.Answer(
                            status, view(scope, changed.row(), changed.secret()), stored, stored.etag(), location)));
        });
        channels.mail(done.changed(), request.principal());
        return done.answer();
    }

    private ChannelEntity locked(Scope scope, String id, String ifMatch) {
        rows.lock(scope.orgId());
        ChannelEntity row = rows.get(scope, id);
        Etags.check(ifMatch, Etags.ofVersion(row.version));
        return row;
    }

    private <T> T within(String org, Function<Scope, T> work) {
        return tenancy.onOrganization(request.principal(), org, work);
    }

    /** A URL's path may hold a receiver's secret, so only who may change the channel sees it. */
    private NotificationChannel view(Scope scope, ChannelEntity row, String secret) {
        boolean byMail = row.type() == ChannelEntity.Type.EMAIL;
        boolean whole = byMail || scope.rights().allows(Permission.ACCOUNTS_WRITE, null);
        String target = whole ? row.target : WebhookUrl.parse(row.target).origin();
        return new NotificationChannel(
                row.id,
                row.orgId,
                row.name,
                Codes.of(row.type()),
                byMail ? target : null,
                byMail || row.type() == ChannelEntity.Type.SLACK ? null : target,
                row.enabled,
                rows.mayReceive(row),
                secret,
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

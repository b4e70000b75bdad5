package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.clients.command.DryRuns;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.support.web.Etags;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.support.web.Tagged;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.Optional;

/** Stream shares, seen from the account that they are offered to. */
@Path("/v1/accounts/{account}/stream-offers")
@Produces("application/json")
@RunOnVirtualThread
public class StreamOfferResource {
    private final RequestInfo request;
    private final Tenancy tenancy;
    private final StreamOffers offers;
    private final SharedMirrors mirrors;
    private final DryRuns dryRuns;
    private final Paging paging;
    private final Bodies bodies;
    private final Idempotency idempotency;

    StreamOfferResource(
            RequestInfo request,
            Tenancy tenancy,
            StreamOffers offers,
            SharedMirrors mirrors,
            DryRuns dryRuns,
            Paging paging,
            Bodies bodies,
            Idempotency idempotency) {
        this.request = request;
        this.tenancy = tenancy;
        this.offers = offers;
        this.mirrors = mirrors;
        this.dryRuns = dryRuns;
        this.paging = paging;
        this.bodies = bodies;
        this.idempotency = idempotency;
    }

    /** A stream share as its target sees it. */
    public record StreamOffer(
            String id,
            String accountId,
            String exporterAccountId,
            String exporterPublicKey,
            String exporterName,
            String stream,
            String state,
            StreamShareResource.ExternalStream external,
            Instant expiresAt,
            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Tagged {}

    /** What to do beside accepting. */
    public record StreamOfferAccept(StreamShareResource.MirrorCreate mirror) {}

    @GET
    @Requires(Permission.SHARING_READ)
    public Paging.Page<StreamOffer> list(@PathParam("account") String account, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return tenancy.onResource(request.principal(), account, scope -> offers.list(scope, account, paging, window));
    }

    @GET
    @Requires(Permission.SHARING_READ)
    @Path("/{stream_share}")
    public Response get(@PathParam("account") String account, @PathParam("stream_share") String id) {
        return Etags.answer(offer(account, id));
    }

    @POST
    @Requires(Permission.SHARING_WRITE)
    @Path("/{stream_share}/actions/accept")
    @Consumes("application/json")
    public Response accept(
            @PathParam("account") String account,
            @PathParam("stream_share") String id,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        StreamOfferAccept form = bodies.read(body, StreamOfferAccept.class);
        StreamOffer offer = offer(account, id);
        Optional<SharedMirrors.Mirror> mirror = Optional.ofNullable(form.mirror())
                .map(settings -> new SharedMirrors.Mirror(account, offer.stream(), offer.external(), settings));
        if (dryRun) {
            mirror.ifPresent(one -> mirrors.check(one, Optional.empty()));
            return Response.ok(dryRuns.of(account, scope -> offers.decide(scope, account, id, true)))
                    .build();
        }
        return idempotency.onceResuming(body, earlier -> {
            mirror.ifPresent(one -> mirrors.check(one, earlier));
            Idempotency.Answer accepted = decide(account, id, true);
            mirror.ifPresent(one -> mirrors.create(one, earlier));
            return accepted;
        });
    }

    @POST
    @Requires(Permission.SHARING_WRITE)
    @Path("/{stream_share}/actions/decline")
    @Consumes("application/json")
    public Response decline(
            @PathParam("account") String account,
            @PathParam("stream_share") String id,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        bodies.nothing(body);
        return dryRun
                ? Response.ok(dryRuns.of(account, scope -> offers.decide(scope, account, id, false)))
                        .build()
                : idempotency.once(body, () -> decide(account, id, false));
    }

    private StreamOffer offer(String account, String id) {
        return tenancy.onResource(request.principal(), account, scope -> offers.get(scope, account, id));
    }

    private Idempotency.Answer decide(String account, String id, boolean accept) {
        StreamOffer offer = tenancy.onResource(
                request.principal(),
                account,
                scope -> offers.decide(scope, account, id, accept).after());
        return new Idempotency.Answer(200, offer, offer, offer.etag(), null);
    }
}

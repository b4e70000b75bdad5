package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.support.web.Etags;
import io.penstock.support.web.Tagged;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import org.jboss.resteasy.reactive.RestResponse;

/** Stream shares, seen from the account that they are offered to. */
@Path("/v1/accounts/{account}/stream-offers")
@Tag("sharing")
@Produces("application/json")
@RunOnVirtualThread
public class StreamOfferResource {
    private final Caller caller;
    private final StreamOffers offers;
    private final SharedMirrors mirrors;
    private final Paging paging;
    private final Commands commands;

    StreamOfferResource(Caller caller, StreamOffers offers, SharedMirrors mirrors, Paging paging, Commands commands) {
        this.caller = caller;
        this.offers = offers;
        this.mirrors = mirrors;
        this.paging = paging;
        this.commands = commands;
    }

    /** A stream share as its target sees it. */
    @Schema(description = "A stream share as its target sees it.")
    public record StreamOffer(
            @Doc(id = "sshr") String id,

            @Doc(value = "The own account it is offered to.", id = "acct")
            String accountId,

            @Nullable @Doc(value = "Null when it belongs to another organisation.", id = "acct")
            String exporterAccountId,

            @Doc(value = "A public account nkey (A…).", pattern = "^A[A-Z2-7]{55}$", maxLength = 56)
            String exporterPublicKey,

            @Doc("The owner's organisation and account as they were called when it made the offer. Anybody"
                    + " can choose any name; only the key proves who offers.")
            String exporterName,

            @Doc(schema = "StreamName") String stream,

            @Doc(
                    value = "`ended` once the stream is deleted for good.",
                    values = {"offered", "accepted", "declined", "expired", "ended"})
            String state,

            @Doc("For `mirror.external` or `sources[].external` in the importing account. The same for "
                    + "every share of this stream to this target.")
            StreamShareResource.ExternalStream external,

            @Nullable Instant expiresAt,
            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Tagged {}

    /** What to do beside accepting. */
    @Schema(input = true)
    public record StreamOfferAccept(StreamShareResource.MirrorCreate mirror) {}

    @GET
    @Requires(Permission.SHARING_READ)
    @Endpoint(id = "listStreamOffers", summary = "List the streams that other accounts share with this one")
    public Paging.Page<StreamOffer> list(@PathParam("account") String account, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return caller.onResource(account, scope -> offers.list(scope, account, paging, window));
    }

    @GET
    @Requires(Permission.SHARING_READ)
    @Path("/{stream_share}")
    @Endpoint(id = "getStreamOffer", summary = "Get a stream offer")
    public RestResponse<StreamOffer> get(@PathParam("account") String account, @PathParam("stream_share") String id) {
        return Etags.ok(offer(account, id));
    }

    @POST
    @Requires(Permission.SHARING_WRITE)
    @Path("/{stream_share}/actions/accept")
    @Consumes("application/json")
    @Endpoint(
            id = "acceptStreamOffer",
            summary = "Accept a stream offer, and make a mirror if asked",
            dryRun = true,
            parameters = "IdemKey")
    public RestResponse<StreamOffer> accept(
            @PathParam("account") String account, @PathParam("stream_share") String id, Body<StreamOfferAccept> body) {
        StreamOfferAccept form = body.read();
        StreamOffer offer = offer(account, id);
        Optional<SharedMirrors.Mirror> mirror = Optional.ofNullable(form.mirror())
                .map(settings -> new SharedMirrors.Mirror(account, offer.stream(), offer.external(), settings));
        Function<Scope, Outcome<StreamOffer>> work = scope -> offers.decide(scope, account, id, true);
        return commands.resumable(earlier -> {
                    mirror.ifPresent(one -> mirrors.check(one, earlier));
                    StreamOffer accepted = commands.commit(account, work);
                    mirror.ifPresent(one -> mirrors.create(one, earlier));
                    return accepted;
                })
                .plan(() -> {
                    mirror.ifPresent(one -> mirrors.check(one, Optional.empty()));
                    return commands.rolledBack(account, work);
                })
                .once(body)
                .ok();
    }

    @POST
    @Requires(Permission.SHARING_WRITE)
    @Path("/{stream_share}/actions/decline")
    @Consumes("application/json")
    @Endpoint(
            id = "declineStreamOffer",
            summary = "Decline a stream offer; its mirrors stall",
            dryRun = true,
            parameters = "IdemKey")
    public RestResponse<StreamOffer> decline(
            @PathParam("account") String account, @PathParam("stream_share") String id, Body<Void> body) {
        body.requireEmpty();
        Function<Scope, Outcome<StreamOffer>> work = scope -> offers.decide(scope, account, id, false);
        return commands.of(() -> commands.commit(account, work))
                .plan(() -> commands.rolledBack(account, work))
                .once(body)
                .ok();
    }

    private StreamOffer offer(String account, String id) {
        return caller.onResource(account, scope -> offers.get(scope, account, id));
    }
}

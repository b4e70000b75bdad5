package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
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
import org.jboss.resteasy.reactive.RestResponse;

/** Shares, seen from the account they are offered to. */
@Path("/v1/accounts/{account}/offers")
@Tag("sharing")
@Produces("application/json")
@RunOnVirtualThread
public class OfferResource {
    private final Caller caller;
    private final Offers offers;
    private final Paging paging;
    private final Commands commands;

    OfferResource(Caller caller, Offers offers, Paging paging, Commands commands) {
        this.caller = caller;
        this.offers = offers;
        this.paging = paging;
        this.commands = commands;
    }

    /** A share as its target sees it. */
    @Schema(description = "A share as its target sees it: what is offered, and by whom.")
    public record Offer(
            @Doc(id = "shr") String shareId,

            @Doc(value = "The own account it is offered to.", id = "acct")
            String accountId,

            @Nullable @Doc(value = "Null when it belongs to another organisation.", id = "acct")
            String exporterAccountId,

            @Doc(value = "A public account nkey (A…).", pattern = "^A[A-Z2-7]{55}$", maxLength = 56)
            String exporterPublicKey,

            @Nullable
            @Doc(
                    value = "The exporter's organisation and account as they were called when it made the offer. "
                            + "Anybody can choose any name; only the key proves who offers. Null for older offers.",
                    optional = true)
            String exporterName,

            @Doc(schema = "Slug") String name,
            @Doc(maxLength = 255) String subject,
            @Doc(values = {"stream", "service"}) String type,
            String description,

            @Nullable
            @Doc(
                    value = "For services.",
                    values = {"singleton", "stream", "chunked"})
            String responseType,

            int accountTokenPosition,

            @Doc(values = {"offered", "accepted", "declined", "revoked"})
            String state,

            @Nullable Instant expiresAt,
            long importCount,
            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Tagged {}

    @GET
    @Requires(Permission.SHARING_READ)
    @Endpoint(id = "listOffers", summary = "List what is offered to an account")
    public Paging.Page<Offer> list(@PathParam("account") String account, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return caller.onResource(account, scope -> offers.list(scope, account, paging, window));
    }

    @GET
    @Requires(Permission.SHARING_READ)
    @Path("/{share}")
    @Endpoint(id = "getOffer", summary = "Get an offer")
    public RestResponse<Offer> get(@PathParam("account") String account, @PathParam("share") String share) {
        Offer offer = caller.onResource(account, scope -> offers.get(scope, account, share));
        return Etags.ok(offer);
    }

    @POST
    @Requires(Permission.SHARING_WRITE)
    @Path("/{share}/actions/accept")
    @Consumes("application/json")
    @Endpoint(id = "acceptOffer", summary = "Accept an offer", dryRun = true, parameters = "IdemKey")
    public RestResponse<Offer> accept(
            @PathParam("account") String account, @PathParam("share") String share, Body<Void> body) {
        return decide(account, share, true, body);
    }

    @POST
    @Requires(Permission.SHARING_WRITE)
    @Path("/{share}/actions/decline")
    @Consumes("application/json")
    @Endpoint(
            id = "declineOffer",
            summary = "Decline an offer; its imports stop",
            dryRun = true,
            parameters = "IdemKey")
    public RestResponse<Offer> decline(
            @PathParam("account") String account, @PathParam("share") String share, Body<Void> body) {
        return decide(account, share, false, body);
    }

    private RestResponse<Offer> decide(String account, String share, boolean accept, Body<Void> body) {
        body.requireEmpty();
        return commands.inTransaction(account, scope -> offers.decide(scope, account, share, accept))
                .once(body)
                .ok();
    }
}

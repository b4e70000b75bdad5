package io.penstock.controlplane.recovery.failover;

import io.penstock.controlplane.clients.command.Answer;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Requires;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotBlank;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** The failover of all of an account's streams. */
@Path("/v1")
@Tag("regions")
@Produces("application/json")
@RunOnVirtualThread
public class AccountFailoverResource {
    private static final String COMMON = " The operation has a step for each stream. One that fails stops no other, "
            + "and a second call retries it. While the operation runs, a second call returns the same one.";

    private final AccountFailovers failovers;
    private final Commands commands;

    AccountFailoverResource(AccountFailovers failovers, Commands commands) {
        this.failovers = failovers;
        this.commands = commands;
    }

    /** As in the API document. */
    @Schema(input = true)
    public record AccountMirrorRequest(
            @Doc("A region in which the account is open, other than its home.")
            @NotBlank(message = "a region is needed")
            String region) {}

    /** As in the API document. */
    @Schema(input = true)
    public record AccountSwitchRequest(
            @Doc("Default: the region that the account is mirrored to.")
            String region,

            @Doc(
                    "With true, a stream switches only with all that its origin has confirmed. With false, also if its standby cannot catch up. "
                            + "Default: true for each stream whose origin answers.")
            Boolean planned) {}

    /** As in the API document. */
    @Schema(input = true)
    public record AccountReturnRequest(
            @Doc("Whether side streams are published again, where `republishUncopied` would do that. "
                    + "Needs `messages:read` and `messages:write` too. Default: only those of buckets.")
            Boolean republish) {}

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/accounts/{account}/failover")
    @Endpoint(
            id = "getAccountFailover",
            summary = "Where each stream serves, and how old its standby's copy is",
            description = "It answers while a region is unreachable too.")
    public AccountFailover status(@PathParam("account") String account) {
        return failovers.status(account);
    }

    @DELETE
    @Requires(Permission.STREAMS_WRITE)
    @Path("/accounts/{account}/failover")
    @Endpoint(
            id = "stopMirroringAccount",
            summary = "Stop mirroring an account",
            description =
                    "Clears `standby_region`, so new streams get no finding. The standbys stay and go on copying.",
            dryRun = true)
    public RestResponse<Object> stopMirroring(@PathParam("account") String account) {
        return failovers.stopMirroring(account).noContent();
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/accounts/{account}/actions/mirror")
    @Consumes("application/json")
    @Endpoint(
            id = "mirrorAccount",
            summary = "Give every stream and bucket a standby in another region",
            description = "A stream that is in that region gets its standby in the home region. "
                    + "A superseded stream becomes the standby, as in a return. "
                    + "Nothing is created unless all copies fit the account's limits. "
                    + "Mirrors of key-value buckets need `kv:write` too." + COMMON,
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 202, dryRun = "FailoverPlan")
    public RestResponse<FailoverPlan> mirror(@PathParam("account") String account, Body<AccountMirrorRequest> body) {
        return run(account, AccountJob.Action.MIRROR, body.read().region(), false, false, body);
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/accounts/{account}/actions/switch")
    @Consumes("application/json")
    @Endpoint(
            id = "switchAccount",
            summary = "Promote all standbys in a region",
            description = "It works while the other regions are unreachable, unless `planned` is true. "
                    + "Unless `planned` is true, it ends a running return and all failbacks." + COMMON,
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 202, dryRun = "FailoverPlan")
    public RestResponse<FailoverPlan> switchTo(
            @PathParam("account") String account, @Doc(optional = true) Body<AccountSwitchRequest> body) {
        AccountSwitchRequest form = body.read();
        return run(account, AccountJob.Action.SWITCH, form.region(), form.planned(), false, body);
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/accounts/{account}/actions/return")
    @Consumes("application/json")
    @Endpoint(
            id = "returnAccount",
            summary = "Fail back every stream that has switched",
            description = "It ends with the streams at home and current standbys. "
                    + "Nothing is changed unless all copies fit the account's limits." + COMMON,
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 202, dryRun = "FailoverPlan")
    public RestResponse<FailoverPlan> returnHome(
            @PathParam("account") String account, @Doc(optional = true) Body<AccountReturnRequest> body) {
        return run(account, AccountJob.Action.RETURN, null, false, body.read().republish(), body);
    }

    private RestResponse<FailoverPlan> run(
            String account, AccountJob.Action action, String region, Boolean planned, Boolean republish, Body<?> body) {
        AccountJob asked = new AccountJob(action, region, planned, republish, 0, Map.of());
        return commands.staged(() -> failovers.begin(account, asked))
                .plan(() -> failovers.check(account, asked))
                .once(body)
                .answer(begun -> Answer.of(202, begun));
    }
}

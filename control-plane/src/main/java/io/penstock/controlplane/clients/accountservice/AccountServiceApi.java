package io.penstock.controlplane.clients.accountservice;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.penstock.connectorapi.Lease;
import io.penstock.connectorapi.SealRequest;
import io.penstock.controlplane.clients.accountservice.AccountService.AccountSpec;
import io.penstock.controlplane.clients.accountservice.AccountService.AccountStatus;
import io.penstock.controlplane.clients.accountservice.AccountService.ClientChange;
import io.penstock.controlplane.clients.accountservice.AccountService.GroupSpec;
import io.penstock.controlplane.clients.accountservice.AccountService.GroupStatus;
import io.penstock.controlplane.clients.accountservice.AccountService.IssueCommand;
import io.penstock.controlplane.clients.accountservice.AccountService.Issued;
import io.penstock.controlplane.clients.accountservice.AccountService.LedgerEntry;
import io.penstock.controlplane.clients.accountservice.AccountService.ManagementCredential;
import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.quarkus.rest.client.reactive.NotBody;
import io.quarkus.rest.client.reactive.jackson.ClientObjectMapper;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The internal API of account-service, for the Quarkus REST client. Times given as numbers are Unix seconds. */
@Path("/internal/v1")
@Consumes("application/json")
@Produces("application/json")
public interface AccountServiceApi {
    /** Leaves out nulls and ignores fields that a newer account-service adds. */
    ObjectMapper JSON = JsonMapper.builder()
            .addModule(new JavaTimeModule())
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .defaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    @ClientObjectMapper
    static ObjectMapper objectMapper() {
        return JSON;
    }

    record Rotation(long keepPreviousSeconds) {}

    record RevokeRequest(String userPublicKey, String reason, Long before) {}

    record Revoked(String userPublicKey, long revokedAt, String reason, Instant createdAt) {}

    record Revocations(List<Revoked> revocations) {}

    record ActivationRequest(String importerPublicKey, String subject, String type, long notBefore, Long expiresAt) {}

    record Activation(String token) {}

    record Signed(String jwt) {}

    record CredentialRequest(int ttlSeconds, String purpose) {}

    record LedgerPage(List<LedgerEntry> data, String nextCursor) {}

    record AccountChange(String accountId, ClientChange change) {}

    record Changes(List<AccountChange> data) {}

    record Acknowledgement(List<String> ids) {}

    record RegionList(List<AccountService.RegionStatus> regions) {}

    record Nodes(List<JsonNode> nodes) {}

    @PUT
    @Path("/accounts/{account}")
    Uni<AccountStatus> putAccount(
            @NotBody Reason why,
            @PathParam("account") String account,
            @QueryParam("groups_follow") boolean groupsFollow,
            AccountSpec spec);

    @GET
    @Path("/accounts/{account}")
    Uni<AccountStatus> getAccount(@NotBody Reason why, @PathParam("account") String account);

    @DELETE
    @Path("/accounts/{account}")
    Uni<Void> deleteAccount(@NotBody Reason why, @PathParam("account") String account);

    @PUT
    @Path("/accounts/{account}/signing-key-groups/{group}")
    Uni<GroupStatus> putGroup(
            @NotBody Reason why,
            @PathParam("account") String account,
            @PathParam("group") String group,
            GroupSpec spec);

    @POST
    @Path("/accounts/{account}/signing-key-groups/{group}/actions/rotate")
    Uni<GroupStatus> rotateGroup(
            @NotBody Reason why,
            @PathParam("account") String account,
            @PathParam("group") String group,
            Rotation rotation);

    @DELETE
    @Path("/accounts/{account}/signing-key-groups/{group}")
    Uni<Void> deleteGroup(@NotBody Reason why, @PathParam("account") String account, @PathParam("group") String group);

    @POST
    @Path("/accounts/{account}/signing-key-groups/{group}/issue")
    Uni<Issued> issue(
            @NotBody Reason why,
            @PathParam("account") String account,
            @PathParam("group") String group,
            IssueCommand command);

    @PUT
    @Path("/accounts/{account}/devices/{user}/topics")
    Uni<Void> putDeviceTopics(
            @NotBody Reason why,
            @PathParam("account") String account,
            @PathParam("user") String user,
            AccountService.DeviceTopics topics);

    @GET
    @Path("/accounts/{account}")
    Uni<Revocations> revocations(@NotBody Reason why, @PathParam("account") String account);

    @POST
    @Path("/accounts/{account}/revocations")
    Uni<Revoked> revoke(@NotBody Reason why, @PathParam("account") String account, RevokeRequest request);

    @DELETE
    @Path("/accounts/{account}/revocations/{key}")
    Uni<Void> liftRevocation(@NotBody Reason why, @PathParam("account") String account, @PathParam("key") String key);

    @POST
    @Path("/accounts/{account}/activations")
    Uni<Activation> activate(@NotBody Reason why, @PathParam("account") String account, ActivationRequest request);

    @POST
    @Path("/accounts/{account}/management-credential")
    Uni<ManagementCredential> managementCredential(
            @NotBody Reason why, @PathParam("account") String account, CredentialRequest request);

    @GET
    @Path("/accounts/{account}/issuances")
    Uni<LedgerPage> ledger(
            @NotBody Reason why, @PathParam("account") String account, @QueryParam("cursor") String cursor);

    @GET
    @Path("/client-changes")
    Uni<Changes> clientChanges(@NotBody Reason why);

    @POST
    @Path("/client-changes/actions/acknowledge")
    Uni<Void> acknowledge(@NotBody Reason why, Acknowledgement request);

    @GET
    @Path("/connected-accounts")
    Uni<AccountService.ConnectedAccounts> connectedAccounts(
            @NotBody Reason why, @QueryParam("since") long since, @QueryParam("traffic") boolean traffic);

    @GET
    @Path("/regions")
    Uni<RegionList> regions(@NotBody Reason why);

    @GET
    @Path("/nodes")
    Uni<Nodes> nodes(@NotBody Reason why);

    @GET
    @Path("/clusters")
    Uni<JsonNode> clusters(@NotBody Reason why);

    @GET
    @Path("/clusters/kept-items")
    Uni<JsonNode> keptItems(@NotBody Reason why);

    @POST
    @Path("/clusters/actions")
    Uni<JsonNode> changeCluster(@NotBody Reason why, AccountService.ClusterCommand command);

    @POST
    @Path("/accounts/{account}/connectors/{connector}/actions/seal")
    Uni<Map<String, String>> sealConnectorSecrets(
            @NotBody Reason why,
            @PathParam("account") String account,
            @PathParam("connector") String connector,
            SealRequest request);

    @PUT
    @Path("/accounts/{account}/connectors/{connector}/lease")
    Uni<Void> putConnectorLease(
            @NotBody Reason why,
            @PathParam("account") String account,
            @PathParam("connector") String connector,
            Lease lease);

    @PUT
    @Path("/accounts/{account}/auth-callout")
    Uni<AccountService.Sentinel> putCallout(
            @NotBody Reason why, @PathParam("account") String account, AccountService.CalloutSpec spec);

    @GET
    @Path("/accounts/{account}/auth-callout")
    Uni<AccountService.Sentinel> sentinel(@NotBody Reason why, @PathParam("account") String account);

    @DELETE
    @Path("/accounts/{account}/auth-callout")
    Uni<Void> deleteCallout(@NotBody Reason why, @PathParam("account") String account);

    @GET
    @Path("/accounts/{account}")
    Uni<Signed> accountJwt(@NotBody Reason why, @PathParam("account") String account);
}

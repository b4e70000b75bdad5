package io.penstock.controlplane.streams.mqtt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.MqttStorage;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** The MQTT sessions of an account. */
@Path("/v1/accounts/{account}/mqtt/sessions")
@Tag("mqtt")
@Produces("application/json")
@RunOnVirtualThread
public class MqttSessionResource {

    private static final int MAX_PAGE = 100;

    private final AccountAccess access;
    private final JetStream jetStream;
    private final Commands commands;
    private final Paging paging;

    MqttSessionResource(AccountAccess access, JetStream jetStream, Commands commands, Paging paging) {
        this.access = access;
        this.jetStream = jetStream;
        this.commands = commands;
        this.paging = paging;
    }

    @Schema
    public record MqttSession(
            String clientId,
            boolean connected,

            @Nullable @Doc(value = "Null while it is connected.", format = "date-time")
            String expiresAt,

            List<MqttSubscription> subscriptions,

            @Doc("Sent to the client and not yet acknowledged.")
            long unacknowledgedMessages,

            boolean hasWill) {

        static MqttSession of(JsonNode session) {
            return new MqttSession(
                    session.path("client_id").asText(),
                    session.path("connected").asBoolean(),
                    Views.time(session.path("expires_at")).textValue(),
                    session.path("subscriptions")
                            .valueStream()
                            .map(one -> new MqttSubscription(
                                    one.path("filter").asText(), one.path("qos").asInt()))
                            .toList(),
                    session.path("in_flight").asLong(),
                    session.path("has_will").asBoolean());
        }
    }

    @Schema
    public record MqttSubscription(String filter, int qos) {}

    @GET
    @Requires(Permission.CONSUMERS_READ)
    @Endpoint(
            id = "listMqttSessions",
            summary = "List MQTT sessions",
            description = "`page[size]` at most 100. A page can be short and still have a next one.")
    public Paging.Page<MqttSession> list(
            @PathParam("account") String account,
            @QueryParam("client_id") @Doc("Only this client's session.") String clientId,
            @Context UriInfo uri) {
        Window window = paging.window(uri, MAX_PAGE);
        access.require(account);
        ObjectNode request = request(clientId).put("limit", window.size());
        if (window.after() != null) {
            request.put("after", window.after());
        }
        JsonNode page = new MqttStorage(jetStream, account).askQueue("MQTT_SESSIONS", request);
        return paging.page(
                window,
                page.path("sessions").valueStream().map(MqttSession::of).toList(),
                page.path("next").textValue());
    }

    @DELETE
    @Requires(Permission.CONSUMERS_WRITE)
    @Endpoint(
            id = "deleteMqttSession",
            summary = "Remove an MQTT session",
            description = "Its subscriptions and queued messages are removed, and its connection is closed.",
            dryRun = true)
    public RestResponse<Object> delete(
            @PathParam("account") String account, @QueryParam("client_id") @Doc(required = true) String clientId) {
        access.require(account);
        if (clientId == null || clientId.isEmpty()) {
            throw ProblemException.invalidQuery("client_id", "is needed");
        }
        MqttStorage storage = new MqttStorage(jetStream, account);
        MqttSession session = storage.askQueue("MQTT_SESSIONS", request(clientId))
                .path("sessions")
                .valueStream()
                .map(MqttSession::of)
                .findFirst()
                .orElseThrow(ProblemException::notFound);
        return commands.of(() -> storage.askQueue("MQTT_REMOVE", request(clientId)))
                .audited(
                        account,
                        "mqtt_session.deleted",
                        MqttResource.path(account) + "/sessions",
                        Map.of("name", clientId))
                .plan(() -> DryRun.action(Map.of("connections", session.connected() ? 1L : 0L)))
                .noContent();
    }

    private static ObjectNode request(String clientId) {
        ObjectNode request = JsonNodeFactory.instance.objectNode();
        return clientId == null || clientId.isEmpty() ? request : request.put("client_id", clientId);
    }
}

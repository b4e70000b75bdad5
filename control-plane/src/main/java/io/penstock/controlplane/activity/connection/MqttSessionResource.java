package io.penstock.controlplane.activity.connection;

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
import io.penstock.controlplane.platform.api.Param;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.provisioning.credential.UserEntity;
import io.penstock.controlplane.provisioning.credential.UserKeys;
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
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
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
    private final UserKeys keys;
    private final Commands commands;
    private final Paging paging;

    MqttSessionResource(AccountAccess access, JetStream jetStream, UserKeys keys, Commands commands, Paging paging) {
        this.access = access;
        this.jetStream = jetStream;
        this.keys = keys;
        this.commands = commands;
        this.paging = paging;
    }

    @Schema
    public record MqttSession(
            String clientId,

            @Nullable
            @Doc(
                    value =
                            "The device that connected last. Null for other users, for a session unused since release 0.3, and without `credentials:read`.",
                    id = "usr")
            String deviceId,

            @Nullable String deviceName,
            boolean connected,

            @Nullable @Doc(value = "Null while it is connected.", format = "date-time")
            String expiresAt,

            List<MqttSubscription> subscriptions,

            @Doc("Not yet sent to the client. Messages of shared subscriptions are not counted.")
            long queuedMessages,

            @Doc("False if counting stopped early, so that `queued_messages` is a lower bound.")
            boolean queuedMessagesExact,

            @Doc("Sent to the client and not yet acknowledged.")
            long unacknowledgedMessages,

            boolean hasWill) {

        static MqttSession of(JsonNode session, UserKeys.Owners owners) {
            Optional<UserEntity> device = owners.device(userKey(session));
            return new MqttSession(
                    session.path("client_id").asText(),
                    device.map(one -> one.id).orElse(null),
                    device.map(one -> one.name).orElse(null),
                    session.path("connected").asBoolean(),
                    Views.time(session.path("expires_at")).textValue(),
                    session.path("subscriptions")
                            .valueStream()
                            .map(one -> new MqttSubscription(
                                    one.path("filter").asText(), one.path("qos").asInt()))
                            .toList(),
                    session.path("queued").asLong(),
                    session.path("queued_exact").asBoolean(),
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
    @Param(name = "filter[text]", doc = @Doc(value = "A part of the client id, in any case.", maxLength = 256))
    @Param(name = "filter[device]", doc = @Doc(value = "Only those of the device with this id.", maxLength = 256))
    public Paging.Page<MqttSession> list(
            @PathParam("account") String account,
            @QueryParam("client_id") @Doc("Only this client's session.") String clientId,
            @Context UriInfo uri) {
        Window window = paging.window(uri, MAX_PAGE);
        ConnectionQuery query = new ConnectionQuery(uri.getQueryParameters());
        String text = query.text("filter[text]").orElse("").toLowerCase(Locale.ROOT);
        Optional<List<String>> users =
                access.require(account, (_, _) -> query.text("filter[device]").map(id -> keys.keys(account, id)));
        ObjectNode request = request(clientId).put("limit", window.size()).put("text", text);
        users.ifPresent(found -> found.forEach(request.putArray("users")::add));
        if (window.after() != null) {
            request.put("after", window.after());
        }
        JsonNode page = new MqttStorage(jetStream, account).askQueue("MQTT_SESSIONS", request);
        List<JsonNode> sessions = page.path("sessions").valueStream().toList();
        UserKeys.Owners owners = owners(account, sessions);
        return paging.page(
                window,
                sessions.stream().map(one -> MqttSession.of(one, owners)).toList(),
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
        JsonNode session = storage.askQueue("MQTT_SESSIONS", request(clientId))
                .path("sessions")
                .valueStream()
                .findFirst()
                .orElseThrow(ProblemException::notFound);
        return commands.of(() -> storage.askQueue("MQTT_REMOVE", request(clientId)))
                .audited(
                        account,
                        "mqtt_session.deleted",
                        "/v1/accounts/" + account + "/mqtt/sessions",
                        Map.of("name", clientId))
                .plan(() -> DryRun.action(Map.of(
                        "connections",
                        session.path("connected").asBoolean() ? 1L : 0L,
                        "messages",
                        Long.toString(session.path("queued").asLong()
                                + session.path("in_flight").asLong()))))
                .noContent();
    }

    private UserKeys.Owners owners(String account, List<JsonNode> sessions) {
        List<String> shown = sessions.stream().map(MqttSessionResource::userKey).toList();
        return access.require(
                account,
                (scope, _) -> keys.owners(
                        account,
                        scope.rights().allows(Permission.CREDENTIALS_READ, scope.projectId()) ? shown : List.of()));
    }

    private static String userKey(JsonNode session) {
        return session.path("user_key").asText();
    }

    private static ObjectNode request(String clientId) {
        ObjectNode request = JsonNodeFactory.instance.objectNode();
        return clientId == null || clientId.isEmpty() ? request : request.put("client_id", clientId);
    }
}

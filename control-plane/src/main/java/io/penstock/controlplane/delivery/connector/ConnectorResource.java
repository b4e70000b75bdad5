package io.penstock.controlplane.delivery.connector;

import io.penstock.controlplane.delivery.connector.ConnectorBodies.Connector;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorCreate;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorPatch;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorSkip;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorStatus;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorTest;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Secrets;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** An account's connectors. */
@Path("/v1/accounts/{account}/connectors")
@Tag("connectors")
@Produces("application/json")
@RunOnVirtualThread
public class ConnectorResource {
    private static final int MAX_POSITION_BYTES = 255;

    private final AccountAccess access;
    private final ConnectorRows rows;
    private final Connectors connectors;
    private final ConnectionTests tests;
    private final WorkerStatements workers;
    private final Secrets secrets;
    private final Paging paging;

    ConnectorResource(
            AccountAccess access,
            ConnectorRows rows,
            Connectors connectors,
            ConnectionTests tests,
            WorkerStatements workers,
            Secrets secrets,
            Paging paging) {
        this.access = access;
        this.rows = rows;
        this.connectors = connectors;
        this.tests = tests;
        this.workers = workers;
        this.secrets = secrets;
        this.paging = paging;
    }

    @GET
    @Requires(Permission.CONNECTORS_READ)
    @Endpoint(id = "listConnectors", summary = "List connectors")
    public Paging.Page<Connector> list(
            @PathParam("account") String account, @QueryParam("filter[name]") String name, @Context UriInfo uri) {
        Window window = paging.window(uri);
        List<Connector> all = access.require(account, (scope, _) -> rows.list(scope, account)).stream()
                .filter(row -> name == null || name.equals(row.settings().name()))
                .map(ConnectorRow::view)
                .toList();
        return paging.slice(window, all, Connector::id);
    }

    @POST
    @Requires(Permission.CONNECTORS_WRITE)
    @Consumes("application/json")
    @Endpoint(
            id = "createConnector",
            summary = "Create a connector",
            description =
                    "This and every later change also need `messages:read` for an outbound connector, and "
                            + "`messages:write` for an inbound one or a dead-letter subject. A repeated call omits `signing_secret`.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<Connector> create(@PathParam("account") String account, Body<ConnectorCreate> body) {
        var _ = body.read();
        workers.requireConfigured();
        Draft draft = Draft.of(null, body.object());
        return connectors
                .create(account, draft)
                // A plain hash of the body would let a reader of the database guess its password.
                .once(secrets.mac("connector-request", body.object().toString()))
                .answer(Connectors.Created::answer);
    }

    @GET
    @Requires(Permission.CONNECTORS_READ)
    @Path("/{connector}")
    @Endpoint(id = "getConnector", summary = "Get a connector")
    public RestResponse<Connector> get(@PathParam("account") String account, @PathParam("connector") String id) {
        return Etags.ok(read(account, id).view());
    }

    @GET
    @Requires(Permission.CONNECTORS_READ)
    @Path("/{connector}/status")
    @Endpoint(
            id = "getConnectorStatus",
            summary = "Get a connector's status",
            description = "Workers report every 5 s.")
    public ConnectorStatus status(@PathParam("account") String account, @PathParam("connector") String id) {
        return read(account, id).status();
    }

    @PATCH
    @Requires(Permission.CONNECTORS_WRITE)
    @Path("/{connector}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(
            id = "updateConnector",
            summary = "Change a connector",
            description = "The connector restarts from its position.",
            dryRun = true,
            parameters = "IfMatchRequired")
    public RestResponse<Connector> update(
            @PathParam("account") String account,
            @PathParam("connector") String id,
            @HeaderParam("If-Match") String ifMatch,
            Body<ConnectorPatch> body) {
        for (String field : List.of("type", "stream")) {
            if (body.object().has(field)) {
                throw ProblemException.invalidField(
                        ErrorCode.IMMUTABLE_FIELD,
                        field,
                        "immutable",
                        "it cannot be changed; create another connector");
            }
        }
        var _ = body.read();
        ConnectorRow row = connectors.forChange(account, id);
        Etags.require(ifMatch, row.etag());
        return connectors.update(row, Draft.of(row.settings(), body.object())).ok();
    }

    @DELETE
    @Requires(Permission.CONNECTORS_WRITE)
    @Path("/{connector}")
    @Endpoint(
            id = "deleteConnector",
            summary = "Delete a connector",
            description = "Its secrets, position and consumer are deleted too.",
            dryRun = true)
    public RestResponse<Object> delete(
            @PathParam("account") String account,
            @PathParam("connector") String id,
            @HeaderParam("If-Match") String ifMatch) {
        ConnectorRow row = connectors.forChange(account, id);
        Etags.check(ifMatch, row.etag());
        return connectors.delete(row).noContent();
    }

    @POST
    @Requires(Permission.CONNECTORS_WRITE)
    @Path("/{connector}/actions/test")
    @Endpoint(
            id = "testConnector",
            summary = "Test a connector's connection",
            description = "Takes up to 45 s. An account can run six tests a minute.")
    public ConnectorTest test(
            @PathParam("account") String account, @PathParam("connector") String id, Body<Void> body) {
        body.requireEmpty();
        return tests.run(connectors.forChange(account, id));
    }

    @POST
    @Requires(Permission.CONNECTORS_WRITE)
    @Path("/{connector}/actions/pause")
    @Endpoint(
            id = "pauseConnector",
            summary = "Pause a connector",
            description = "Its worker stops it at the next heartbeat, within about 5 s.")
    public RestResponse<Connector> pause(
            @PathParam("account") String account, @PathParam("connector") String id, Body<Void> body) {
        body.requireEmpty();
        return setPaused(account, id, true);
    }

    @POST
    @Requires(Permission.CONNECTORS_WRITE)
    @Path("/{connector}/actions/resume")
    @Endpoint(id = "resumeConnector", summary = "Resume a connector")
    public RestResponse<Connector> resume(
            @PathParam("account") String account, @PathParam("connector") String id, Body<Void> body) {
        body.requireEmpty();
        return setPaused(account, id, false);
    }

    @POST
    @Requires(Permission.CONNECTORS_WRITE)
    @Path("/{connector}/actions/reset")
    @Endpoint(
            id = "resetConnector",
            summary = "Reset a connector",
            description =
                    "It forgets its position and begins at `start`: `all` copies messages again, and `new` skips those not yet copied.")
    public RestResponse<Connector> reset(
            @PathParam("account") String account, @PathParam("connector") String id, Body<Void> body) {
        body.requireEmpty();
        return connectors.reset(connectors.forChange(account, id)).ok();
    }

    @POST
    @Requires(Permission.CONNECTORS_WRITE)
    @Path("/{connector}/actions/skip")
    @Consumes("application/json")
    @Endpoint(
            id = "skipConnectorPosition",
            summary = "Skip what holds up a connector",
            description =
                    "It leaves out the one message that cannot pass, or the records that the source has lost, and continues. "
                            + "The answer is 409 unless `position` is the status's `blocked_at`.")
    public RestResponse<Connector> skip(
            @PathParam("account") String account, @PathParam("connector") String id, Body<ConnectorSkip> body) {
        ConnectorRow row = connectors.forChange(account, id);
        String position = Fields.required("position", body.read().position(), MAX_POSITION_BYTES);
        return connectors.skip(row, position).ok();
    }

    private RestResponse<Connector> setPaused(String account, String id, boolean paused) {
        ConnectorRow row = connectors.forChange(account, id);
        Settings settings = new Settings(
                row.settings().name(), paused, row.definition(), row.settings().secrets());
        return connectors.update(row, new Draft(settings, Map.of())).ok();
    }

    private ConnectorRow read(String account, String id) {
        return access.require(account, (scope, _) -> rows.get(scope, account, id));
    }
}

package io.penstock.controlplane.delivery.connector;

import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.Heartbeat;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Public;
import io.penstock.statement.StatementSigner;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.ApiJson;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.io.IOException;

/** The workers' route, which is no part of the public API. */
@Path("/internal/v1/connector-workers/{worker}/heartbeat")
@Produces("application/json")
@RunOnVirtualThread
public class HeartbeatResource {
    private final WorkerStatements statements;
    private final Heartbeats heartbeats;

    HeartbeatResource(WorkerStatements statements, Heartbeats heartbeats) {
        this.statements = statements;
        this.heartbeats = heartbeats;
    }

    @POST
    @Public(webhook = true)
    @Consumes("application/json")
    public Heartbeat.Reply heartbeat(
            @PathParam("worker") String worker,
            @HeaderParam(StatementSigner.HEADER) String statement,
            Body<Heartbeat> body) {
        byte[] bytes = ApiJson.orEmpty(body.bytes());
        statements.verify(statement, Heartbeat.path(worker), bytes);
        Fields.check(worker.matches("[\\w.-]{1,100}"), "worker", "up to 100 letters, digits and . _ -");
        Heartbeat heartbeat;
        try {
            heartbeat = ConnectorJson.MAPPER.readValue(bytes, Heartbeat.class);
        } catch (IOException malformed) {
            throw ProblemException.of(ErrorCode.INVALID_REQUEST, "The body is not a heartbeat.");
        }
        Fields.check(
                heartbeat != null && heartbeat.reports() != null && heartbeat.testResults() != null,
                "body",
                "reports and test_results are required");
        return heartbeats.answer(worker, heartbeat);
    }
}

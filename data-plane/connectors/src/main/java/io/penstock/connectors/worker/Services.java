package io.penstock.connectors.worker;

import io.penstock.connectorapi.Assignment;
import io.penstock.connectorapi.Grant;
import io.penstock.connectorapi.Heartbeat;
import io.penstock.connectorapi.TestRequest;
import java.util.concurrent.CompletableFuture;

/** The worker's calls to the control plane and account-service. Each future completes within a bounded time. */
interface Services {
    CompletableFuture<Heartbeat.Reply> heartbeat(Heartbeat heartbeat);

    CompletableFuture<Grant> grant(Assignment assignment);

    CompletableFuture<Grant> grant(TestRequest test);
}

package io.penstock.controlplane.people.gate;

import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.support.problem.ProblemException;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ResourceInfo;
import java.util.List;
import java.util.Set;
import org.jboss.resteasy.reactive.server.ServerRequestFilter;

/** Marks a request as a dry run. Refuses it if the operation has none, and so would make the change for real. */
public class DryRunGate {
    private static final String PARAMETER = "dry_run";
    private static final Set<String> SAFE = Set.of("GET", "HEAD", "OPTIONS");

    private final RequestInfo request;

    DryRunGate(RequestInfo request) {
        this.request = request;
    }

    @ServerRequestFilter(priority = Priorities.USER + 50)
    public void pass(ContainerRequestContext context, ResourceInfo resource) {
        if (SAFE.contains(context.getMethod())) {
            return;
        }
        List<String> given = context.getUriInfo().getQueryParameters().getOrDefault(PARAMETER, List.of());
        if (given.stream().allMatch("false"::equalsIgnoreCase)) {
            return;
        }
        if (!given.stream().allMatch("true"::equalsIgnoreCase)) {
            throw ProblemException.invalidQuery(PARAMETER, "true or false");
        }
        Endpoint endpoint = resource.getResourceMethod().getAnnotation(Endpoint.class);
        if (endpoint == null || !endpoint.dryRun()) {
            throw ProblemException.invalidQuery(PARAMETER, "this operation has no dry run; nothing was changed");
        }
        request.markDryRun();
    }
}

package io.penstock.controlplane.people.gate;

import io.penstock.support.problem.ProblemException;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ResourceInfo;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jboss.resteasy.reactive.server.ServerRequestFilter;

/** Refuses a {@code dry_run} that the operation would not honour, and so would make the change for real. */
public class DryRunGate {
    private static final String PARAMETER = "dry_run";
    private static final Set<String> SAFE = Set.of("GET", "HEAD", "OPTIONS");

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
        boolean honoured = Arrays.stream(resource.getResourceMethod().getParameters())
                .map(parameter -> parameter.getAnnotation(QueryParam.class))
                .anyMatch(query -> query != null && query.value().equals(PARAMETER));
        if (!honoured) {
            throw ProblemException.invalidQuery(PARAMETER, "this operation has no dry run; nothing was changed");
        }
    }
}

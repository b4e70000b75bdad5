package io.penstock.controlplane.tenants.project;

import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** How many replicas a project's new streams get: over the REST API, and, by tags of the claims, from any client. */
@ApplicationScoped
public class DefaultReplicas {
    private static final String TAG = "penstock:default-replicas:";
    private static final String MINIMUM_TAG = "penstock.min_replicas:";
    private static final int ZONES = 3;

    /** The most that a stream can have. */
    private static final int MOST = 5;

    /** Of a production project; one a zone where there are three zones. */
    private final int production;

    private final OptionalInt most;
    private final OptionalInt signupMinimum;

    DefaultReplicas(
            @ConfigProperty(name = "penstock.streams.production-replicas", defaultValue = "3") int production,
            @ConfigProperty(name = "penstock.streams.max-replicas") OptionalInt most,
            @ConfigProperty(name = "penstock.streams.signup-min-replicas") OptionalInt signupMinimum) {
        this.production = production;
        this.most = most;
        this.signupMinimum = signupMinimum;
    }

    public int of(ProjectEntity project) {
        return Math.max(project.minReplicas, project.isProduction() ? production : 1);
    }

    /** The most replicas that the service can place. */
    public int most() {
        return Math.min(MOST, most.orElse(production));
    }

    /** The minimum of a new project, from sign-up or the API. */
    public int signupMinimum() {
        return signupMinimum.orElse(most() >= ZONES ? ZONES : 1);
    }

    /** Refuses a minimum under which no stream could be placed. */
    int checkedMinimum(int minimum) {
        if (minimum < 1 || minimum > most()) {
            throw ProblemException.invalid(
                    "min_replicas", "range", "from 1 to " + most() + ", the most replicas that this service places");
        }
        return minimum;
    }

    /** What tells the broker, in the claims of the project's accounts. */
    public List<String> tags(ProjectEntity project) {
        List<String> tags = new ArrayList<>();
        if (of(project) > 1) {
            tags.add(TAG + of(project));
        }
        if (project.minReplicas > 1) {
            tags.add(MINIMUM_TAG + project.minReplicas);
        }
        return List.copyOf(tags);
    }
}

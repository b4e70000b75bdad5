package io.penstock.controlplane.project;

import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** How many replicas a new stream gets when nobody says: over the REST API, and, by a tag of the claims, from any client. */
@ApplicationScoped
public class DefaultReplicas {
    private static final String TAG = "penstock:default-replicas:";

    /** Of a production project; one a zone where there are three zones. */
    @ConfigProperty(name = "penstock.streams.production-replicas", defaultValue = "3")
    int production;

    public int of(ProjectEntity project) {
        return project.isProduction() ? production : 1;
    }

    /** What tells the broker, in the claims of the project's accounts. */
    public List<String> tags(ProjectEntity project) {
        return of(project) == 1 ? List.of() : List.of(TAG + of(project));
    }
}

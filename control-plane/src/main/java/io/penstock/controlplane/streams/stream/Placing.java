package io.penstock.controlplane.streams.stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.region.Region;
import io.penstock.controlplane.clients.region.RegionHealth;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;

/** Chooses the region of a new stream. */
@ApplicationScoped
class Placing {
    private final Regions regions;
    private final RegionHealth health;
    private final JetStream jetStream;

    Placing(Regions regions, RegionHealth health, JetStream jetStream) {
        this.regions = regions;
        this.health = health;
        this.jetStream = jetStream;
    }

    /**
     * The API that creates this stream in the region of its {@code placement.cluster}, or else in the account's home. The
     * home is not written into the configuration, so the stream reads back as it was asked for.
     *
     * @param open the account's regions, its home first
     */
    JetStream forNew(List<Region> open, JsonNode config) {
        if (!regions.several()) {
            return jetStream;
        }
        String asked = config.at("/placement/cluster").asText();
        Region region = asked.isEmpty() ? open.getFirst() : among(open, asked, "placement.cluster");
        health.requireUp(region, "Place the stream in another region of the account, or try again when it is back.");
        return jetStream.in(region.name());
    }

    /** The open region of this name, or a refusal of the field that names it. */
    static Region among(List<Region> open, String name, String field) {
        return open.stream()
                .filter(region -> region.name().equals(name))
                .findFirst()
                .orElseThrow(() -> ProblemException.invalid(
                        field,
                        "region",
                        "the account is open in " + String.join(", ", Regions.names(open))
                                + " only; add a region to its regions first"));
    }
}

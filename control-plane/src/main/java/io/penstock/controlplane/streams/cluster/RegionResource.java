package io.penstock.controlplane.streams.cluster;

import io.penstock.controlplane.clients.region.RegionHealth;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.web.Self;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.List;
import java.util.Locale;

/** The regions of the service. */
@Path("/v1/regions")
@Tag("regions")
@Produces("application/json")
@RunOnVirtualThread
public class RegionResource {
    private final Regions regions;
    private final RegionHealth health;

    RegionResource(Regions regions, RegionHealth health) {
        this.regions = regions;
        this.health = health;
    }

    /** As in the API document. */
    @Schema
    public record Region(
            String name,

            @Doc(
                    value = "`up`: a node of it answers. `unknown`: the service that watches the regions does not.",
                    values = {"up", "down", "unknown"})
            String state,

            List<String> clientUrls,
            List<String> websocketUrls,
            List<String> leafUrls,
            List<String> mqttUrls) {}

    /** The default region is first. */
    @Schema
    public record RegionList(
            @Doc("The default region is first.") List<Region> data) {}

    @GET
    @Self(tokens = true, sso = true)
    @Endpoint(id = "listRegions", summary = "List the regions, with their URLs and health")
    public RegionList list() {
        health.refreshIfOld();
        return new RegionList(regions.all().stream()
                .map(region -> new Region(
                        region.name(),
                        health.of(region).name().toLowerCase(Locale.ROOT),
                        region.clientUrls(),
                        region.websocketUrls(),
                        region.leafUrls(),
                        region.mqttUrls()))
                .toList());
    }
}

package io.penstock.controlplane.streams.cluster;

import io.penstock.controlplane.clients.region.RegionHealth;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.web.Self;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.List;
import java.util.Locale;

/** The regions of the service. */
@Path("/v1/regions")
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
    public record Region(
            String name, String state, List<String> clientUrls, List<String> websocketUrls, List<String> leafUrls) {}

    /** The default region is first. */
    public record RegionList(List<Region> data) {}

    @GET
    @Self(tokens = true, sso = true)
    public RegionList list() {
        health.refreshIfOld();
        return new RegionList(regions.all().stream()
                .map(region -> new Region(
                        region.name(),
                        health.of(region).name().toLowerCase(Locale.ROOT),
                        region.clientUrls(),
                        region.websocketUrls(),
                        region.leafUrls()))
                .toList());
    }
}

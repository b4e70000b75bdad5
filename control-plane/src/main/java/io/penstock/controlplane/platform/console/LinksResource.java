package io.penstock.controlplane.platform.console;

import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.web.Public;
import io.quarkus.runtime.Startup;
import jakarta.annotation.Nullable;
import jakarta.inject.Singleton;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;

/** The operator's own pages, to which the console links. A wrong address stops the start. */
@Path("/v1/links")
@Tag("meta")
@Singleton
@Startup
public class LinksResource {
    private static final Pattern ADDRESS = Pattern.compile("https?://[^\\s/]\\S*|mailto:[^\\s@]+@\\S+");

    /** An address that the operator has not set is null. */
    @Schema(description = "Each is a web or `mailto:` address, or null if the operator has set none.")
    public record OperatorLinks(
            @Nullable String support,
            @Nullable String status,
            @Nullable String terms,
            @Nullable String privacy) {}

    private final OperatorLinks links;

    LinksResource(Config config) {
        links = new OperatorLinks(
                address(config, "penstock.links.support"),
                address(config, "penstock.links.status"),
                address(config, "penstock.links.terms"),
                address(config, "penstock.links.privacy"));
    }

    @GET
    @Public
    @Produces("application/json")
    @Endpoint(id = "getOperatorLinks", summary = "Read the operator's support, status, terms and privacy addresses")
    public OperatorLinks get() {
        return links;
    }

    private static String address(Config config, String key) {
        String address = config.getOptionalValue(key, String.class).orElse("").strip();
        if (address.isEmpty()) {
            return null;
        }
        if (!ADDRESS.matcher(address).matches()) {
            throw new IllegalArgumentException(
                    key + " is '" + address + "'. Give one address that starts with https://, http:// or mailto:");
        }
        return address;
    }
}

package io.penstock.controlplane.platform.console;

import io.penstock.controlplane.platform.web.Public;
import io.quarkus.runtime.Startup;
import jakarta.inject.Singleton;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;

/** The operator's own pages, to which the console links. A wrong address stops the start. */
@Path("/v1/links")
@Singleton
@Startup
public class LinksResource {
    private static final Pattern ADDRESS = Pattern.compile("https?://[^\\s/]\\S*|mailto:[^\\s@]+@\\S+");

    /** An address that the operator has not set is null. */
    public record OperatorLinks(String support, String status, String terms, String privacy) {}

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

package io.penstock.packager;

import com.google.cloud.tools.jib.api.JibContainerBuilder;
import com.google.cloud.tools.jib.api.buildplan.AbsoluteUnixPath;
import com.google.cloud.tools.jib.api.buildplan.Port;
import java.util.List;

/** The image that holds the whole product. It has the other images' layers, so a registry stores those once. */
final class TrialImage {
    private TrialImage() {}

    static Image describe() {
        List<String> layers = List.of(
                "lib/keycloak",
                "lib/postgresql-server",
                "lib/broker",
                "lib/account-service/lib",
                "lib/account-service",
                "lib/control-plane/lib",
                "lib/control-plane",
                "lib/billing/lib",
                "lib/billing",
                "lib/connectors/lib",
                "lib/connectors",
                "lib/postgresql-client",
                "lib/admin/lib",
                "lib/admin",
                "bin/penstock-admin",
                "lib/local-stack");
        return new Image("trial", "penstock", layers, List.of("busybox", "trial"), TrialImage::configure);
    }

    private static JibContainerBuilder configure(JibContainerBuilder image) {
        return image.setEntrypoint("/opt/penstock/bin/penstock", "trial")
                .setExposedPorts(Port.tcp(8080), Port.tcp(4222))
                .addVolume(AbsoluteUnixPath.get("/data"))
                .addEnvironmentVariable("PENSTOCK_HOME", "/data/penstock")
                // The node would otherwise size itself by all the memory that it shares with the services.
                .addEnvironmentVariable("PENSTOCK_MEMORY", "512MiB")
                .addEnvironmentVariable("MALLOC_ARENA_MAX", "2")
                .addLabel("org.opencontainers.image.description", "All of Penstock, to try it. Not for production.");
    }
}

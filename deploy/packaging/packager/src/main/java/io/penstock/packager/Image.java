package io.penstock.packager;

import com.google.cloud.tools.jib.api.JibContainerBuilder;
import com.google.cloud.tools.jib.api.buildplan.Port;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * One image of a release.
 *
 * @param program its entry point, in bin/
 * @param layers paths of the staged tree, a layer each, with what changes least first. A file goes into the first layer
 *     that names it.
 * @param overlays folders below overlays/ in the staged tree, whose files go to the image's root
 * @param settings adds ports, variables and the like to the settings that all images share
 */
record Image(
        String name,
        String program,
        List<String> layers,
        List<String> overlays,
        UnaryOperator<JibContainerBuilder> settings) {
    static final List<Image> ALL = List.of(
            new Image(
                    "broker",
                    "nats-server",
                    List.of("lib/broker"),
                    List.of("busybox", "broker"),
                    image -> image.setEntrypoint("/usr/local/bin/docker-entrypoint.sh")
                            .setExposedPorts(Port.tcp(4222), Port.tcp(6222), Port.tcp(8222))),
            service("account-service"),
            service("control-plane"),
            service("billing"),
            new Image(
                    "connectors",
                    "connectors",
                    List.of("lib/connectors/lib", "lib/connectors"),
                    List.of(),
                    image -> image.addEnvironmentVariable("PENSTOCK_CONNECTORS_HTTP_HOST", "0.0.0.0")),
            new Image(
                    "admin",
                    "penstock-admin",
                    List.of("lib/postgresql-client", "lib/admin/lib", "lib/admin"),
                    List.of(),
                    UnaryOperator.identity()),
            TrialImage.describe());

    private static Image service(String name) {
        return new Image(
                name,
                name,
                List.of("lib/" + name + "/lib", "lib/" + name),
                List.of(),
                image -> image.addEnvironmentVariable("QUARKUS_HTTP_HOST", "0.0.0.0"));
    }
}

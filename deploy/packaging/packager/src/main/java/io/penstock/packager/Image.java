package io.penstock.packager;

import java.util.List;
import java.util.Map;

/**
 * One image of a release.
 *
 * @param program its entry point, in bin/
 * @param layers paths of the staged tree, a layer each, with what changes least first. A file goes into the first layer
 *     that names it.
 */
record Image(String name, String program, List<String> layers, Map<String, String> environment) {
    static final List<Image> ALL = List.of(
            new Image("broker", "nats-server", List.of("lib/broker"), Map.of()),
            service("account-service"),
            service("control-plane"),
            service("billing"),
            new Image(
                    "connectors",
                    "connectors",
                    List.of("lib/connectors/lib", "lib/connectors"),
                    Map.of("PENSTOCK_CONNECTORS_HTTP_HOST", "0.0.0.0")),
            new Image(
                    "admin",
                    "penstock-admin",
                    List.of("lib/postgresql-client", "lib/admin/lib", "lib/admin"),
                    Map.of()));

    private static Image service(String name) {
        return new Image(
                name, name, List.of("lib/" + name + "/lib", "lib/" + name), Map.of("QUARKUS_HTTP_HOST", "0.0.0.0"));
    }
}

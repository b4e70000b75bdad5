package io.penstock.controlplane.provisioning.credential;

import io.penstock.controlplane.platform.web.Names;
import java.net.URI;
import java.util.List;

/** Command lines of Mosquitto's clients for one device, quoted for a POSIX shell. Pure. */
final class DeviceCommands {

    private final String options;

    DeviceCommands(String mqttUrl, String name, String password) {
        URI url = URI.create(mqttUrl);
        boolean tls = "mqtts".equalsIgnoreCase(url.getScheme());
        int usualPort = tls ? 8883 : 1883;
        // Version 5 tells the client when a publish is refused.
        this.options = "-h " + Names.inShell(url.getHost().replaceAll("[\\[\\]]", "")) + " -p "
                + (url.getPort() < 0 ? usualPort : url.getPort()) + (tls ? " --tls-use-os-certs" : "")
                + " -V 5 -q 1 -u " + name + " -P " + Names.inShell(password);
    }

    /** Publishes to a topic that the first filter matches. Null without filters. */
    String publish(List<String> filters) {
        return filters.isEmpty()
                ? null
                : "mosquitto_pub " + options + " -t "
                        + Names.inShell(filters.getFirst().replaceAll("[+#]", "test")) + " -m hello";
    }

    /** Subscribes to the first filter. Null without filters. */
    String subscribe(List<String> filters) {
        return filters.isEmpty()
                ? null
                : "mosquitto_sub " + options + " -t " + Names.inShell(filters.getFirst()) + " -v";
    }
}

package io.penstock.admin.kubernetes;

import io.penstock.support.tls.OutgoingTls;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code penstock-admin zone}: the init container that tags a broker node with the zone of its pod. */
@Command(
        name = "zone",
        mixinStandardHelpOptions = true,
        description = "In a Kubernetes pod: writes the pod's zone as the server_tags of a node.")
public final class ZoneCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--into", required = true, description = "The file to write, which the node includes.")
    private Path into;

    @Option(names = "--zone", defaultValue = "", description = "The pod's zone. Default: read from its Node's label.")
    private String zone;

    @Option(names = "--node", required = true, description = "The name of the pod's Node.")
    private String node;

    @Option(names = "--label", defaultValue = "topology.kubernetes.io/zone", description = "The label with the zone.")
    private String label;

    @Option(
            names = "--credentials",
            defaultValue = "/var/run/secrets/kubernetes.io/serviceaccount",
            description = "The folder with the service account's token and ca.crt.")
    private Path credentials;

    @Option(
            names = "--api-host",
            defaultValue = "${env:KUBERNETES_SERVICE_HOST}",
            description = "The host of the Kubernetes API server.")
    private String host;

    @Option(
            names = "--api-port",
            defaultValue = "${env:KUBERNETES_SERVICE_PORT:-443}",
            description = "The port of the Kubernetes API server.")
    private int port;

    @Override
    public Integer call() throws InterruptedException {
        ZoneFile.Outcome outcome;
        try {
            outcome = new ZoneFile(into).update(zone.isEmpty() ? askApiServer() : new NodeLabels.Found(zone));
        } catch (IOException | URISyntaxException e) {
            outcome = new ZoneFile.Outcome(false, "the zone cannot be written to " + into + ": " + e);
        }
        PrintWriter out = outcome.tagged()
                ? spec.commandLine().getOut()
                : spec.commandLine().getErr();
        out.println(outcome.message());
        out.flush();
        return outcome.tagged() ? 0 : 1;
    }

    private NodeLabels.Answer askApiServer() throws IOException, URISyntaxException, InterruptedException {
        Path token = credentials.resolve("token");
        if (host == null || !Files.exists(token)) {
            return new NodeLabels.Refused("the pod has no label " + label + " and no access to the API server:"
                    + " set broker.zones.readNode to true in the chart");
        }
        OutgoingTls tls = OutgoingTls.of(Optional.of(credentials.resolve("ca.crt")));
        try (HttpClient http =
                HttpClient.newBuilder().sslContext(tls.sslContext()).build()) {
            URI server = new URI("https", null, host, port, null, null, null);
            return new NodeLabels(http, server, Files.readString(token).strip()).read(node, label);
        }
    }
}

package io.penstock.testkit.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * STS, a container's credentials endpoint and the instance metadata service on the loopback address. Until it is closed,
 * system properties point the AWS SDK of this JVM at it, whatever the machine's variables say. The key that it hands out
 * names its source and the token that was shown.
 */
public final class TestingRoles implements AutoCloseable {
    private static final String ROLES = "/latest/meta-data/iam/security-credentials/";

    private final HttpServer server;
    private final Path token;
    private final Map<String, String> formerProperties = new HashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile Duration lifetime = Duration.ofHours(6);

    /** At first the environment names no role. */
    public TestingRoles(Path folder) throws IOException {
        token = Files.writeString(folder.resolve("token"), "first");
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/", this::handle);
        server.start();
        set("aws.ec2MetadataServiceEndpoint", url());
        set("aws.disableEc2Metadata", "false");
        set("aws.containerServiceEndpoint", url());
        set("aws.endpointUrlSts", url());
        set("aws.webIdentityTokenFile", "");
        set("aws.containerCredentialsFullUri", "");
    }

    private String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void set(String name, String value) {
        String former = System.setProperty(name, value);
        if (!formerProperties.containsKey(name)) {
            formerProperties.put(name, former);
        }
    }

    /** Sets what IRSA gives a pod. */
    public void useWebIdentity() {
        set("aws.webIdentityTokenFile", token.toString());
        set("aws.roleArn", "arn:aws:iam::123456789012:role/testing");
    }

    /** Sets what EKS Pod Identity gives a pod. */
    public void useContainer() {
        set("aws.containerCredentialsFullUri", url() + "/container");
        set("aws.containerAuthorizationTokenFile", token.toString());
    }

    /** The file with the pod's token, which is "first" until a test replaces it. */
    public Path token() {
        return token;
    }

    /** Sets how long later keys are valid. */
    public void lifetime(Duration time) {
        lifetime = time;
    }

    /** The paths that were asked for. */
    public List<String> requests() {
        return requests;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            requests.add(path);
            String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            String answer = switch (path) {
                case "/" -> xml("web-" + form.replaceAll(".*WebIdentityToken=(\\w*).*", "$1"));
                case "/container" ->
                    json("container-" + exchange.getRequestHeaders().getFirst("Authorization"));
                case ROLES + "testing" -> json("instance");
                case ROLES, "/latest/api/token" -> "testing";
                default -> null;
            };
            exchange.sendResponseHeaders(answer == null ? 404 : 200, 0);
            exchange.getResponseBody().write(Objects.toString(answer, "").getBytes(UTF_8));
        }
    }

    private String xml(String key) {
        return """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>%s</AccessKeyId><SecretAccessKey>hush</SecretAccessKey>
                <SessionToken>session</SessionToken><Expiration>%s</Expiration></Credentials>
                <AssumedRoleUser><Arn>arn:aws:sts::123456789012:assumed-role/testing/s</Arn></AssumedRoleUser>
                </AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                """.formatted(key, expiry());
    }

    private String json(String key) {
        return """
                {"AccessKeyId": "%s", "SecretAccessKey": "hush", "Token": "session", "Expiration": "%s"}
                """.formatted(key, expiry());
    }

    private Instant expiry() {
        return Instant.now().plus(lifetime).truncatedTo(ChronoUnit.SECONDS);
    }

    @Override
    public void close() {
        formerProperties.forEach((name, value) -> {
            if (value == null) {
                System.clearProperty(name);
            } else {
                System.setProperty(name, value);
            }
        });
        server.stop(0);
    }
}

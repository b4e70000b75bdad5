package io.penstock.accountservice.sync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.accountservice.config.RegionSettings;
import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.accountservice.config.TestingSettings;
import io.penstock.accountservice.store.StoredTokens;
import io.penstock.claims.AccountClaims;
import io.penstock.support.tls.OutgoingTls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A region of one node on loopback that keeps the claims it is given and otherwise answers from a script. The status
 * "no responders" follows the answers to each request, so nobody waits for more.
 */
public final class TestingRegion implements AutoCloseable {
    private static final String UPDATE = "$SYS.REQ.CLAIMS.UPDATE";

    private final String name;
    private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final Map<String, List<String>> script = new ConcurrentHashMap<>();
    private final Map<String, String> requests = new ConcurrentHashMap<>();
    private final Map<String, String> claims = new ConcurrentHashMap<>();
    private final Set<String> refused = ConcurrentHashMap.newKeySet();

    public TestingRegion(String name) throws IOException {
        this.name = name;
        answer("$SYS.REQ.SERVER.PING.IDZ", "{\"id\":\"" + name + "1\"}");
        Thread.ofVirtual().start(this::serve);
    }

    /** Returns once the connections know their nodes. Closing the result closes them. */
    public static Link connect(ServiceConfig config, OutgoingTls tls, TestingRegion first, TestingRegion second)
            throws InterruptedException {
        RegionSettings settings = TestingSettings.regions(first.name + "," + second.name, first.url(), second.url());
        SystemConnections system = new SystemConnections(null, config, settings, new ObjectMapper(), tls);
        CountDownLatch connected = new CountDownLatch(2);
        system.start(_ -> connected.countDown(), _ -> {});
        assertThat(connected.await(1, TimeUnit.MINUTES)).isTrue();
        return new Link(system);
    }

    public record Link(SystemConnections system) {
        public void close() throws InterruptedException {
            system.close();
        }
    }

    public void answer(String subject, String... bodies) {
        script.put(subject, List.of(bodies));
    }

    public void refuse(String accountKey, boolean refuse) {
        boolean _ = refuse ? refused.add(accountKey) : refused.remove(accountKey);
    }

    /** The body of the latest request on this subject, or null. */
    public String request(String subject) {
        return requests.get(subject);
    }

    public AccountClaims claims(String accountKey) {
        return StoredTokens.account(claims.get(accountKey), accountKey);
    }

    private String url() {
        return "nats://127.0.0.1:" + listener.getLocalPort();
    }

    private void serve() {
        try (Socket client = listener.accept()) {
            client.setTcpNoDelay(true);
            BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
            Map<String, String> sids = new HashMap<>();
            String out = """
                    INFO {"server_id":"%1$s1","cluster":"%1$s","version":"2.12.0","proto":1,"headers":true,"max_payload":1048576}\r
                    """.formatted(name);
            while (true) {
                client.getOutputStream().write(out.getBytes(UTF_8));
                String line = in.readLine();
                if (line == null) {
                    return;
                }
                String[] words = line.split(" ", -1);
                if (words[0].equals("SUB")) {
                    sids.put(words[1], words[words.length - 1]);
                }
                out = switch (words[0]) {
                    case "PING" -> "PONG\r\n";
                    case "PUB" -> frames(words[2] + " " + sids.remove(words[2]), answers(words[1], in.readLine()));
                    default -> "";
                };
            }
        } catch (IOException _) {
            // The test has closed the listener or the connection.
        }
    }

    private List<String> answers(String subject, String body) {
        requests.put(subject, body);
        if (subject.endsWith(".CLAIMS.LOOKUP")) {
            return List.of(claims.getOrDefault(subject.split("\\.", -1)[3], ""));
        }
        if (!subject.equals(UPDATE)) {
            return script.getOrDefault(subject, List.of());
        }
        String key = StoredTokens.account(body, "pushed").subject();
        String outcome = "\"error\":{\"description\":\"refused\"}";
        if (!refused.contains(key)) {
            claims.merge(key, body, (held, pushed) -> issuedAt(pushed) < issuedAt(held) ? held : pushed);
            outcome = "\"data\":{\"code\":200}";
        }
        // A change crosses the gateways, so a node of another region answers too.
        return List.of(
                "{\"server\":{\"id\":\"far1\",\"cluster\":\"far\"},\"data\":{\"code\":200}}",
                "{\"server\":{\"id\":\"%1$s1\",\"cluster\":\"%1$s\"},%2$s}".formatted(name, outcome));
    }

    private static long issuedAt(String jwt) {
        return StoredTokens.account(jwt, "pushed").registered().issuedAt();
    }

    private static String frames(String inboxAndSid, List<String> bodies) {
        return bodies.stream()
                        .map(body -> "MSG " + inboxAndSid + " " + body.length() + "\r\n" + body + "\r\n")
                        .collect(Collectors.joining())
                + "HMSG " + inboxAndSid + " 16 16\r\nNATS/1.0 503\r\n\r\n\r\n";
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}

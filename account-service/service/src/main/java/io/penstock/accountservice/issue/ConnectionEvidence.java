package io.penstock.accountservice.issue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.accountservice.store.ClientText;
import io.penstock.accountservice.store.Groups;
import io.penstock.support.observe.BackgroundJobs;
import io.penstock.support.sql.Transaction;
import io.quarkus.runtime.ShutdownEvent;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.persistence.EntityManager;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * Notes in the ledger who connected with what, from the nodes' events. Events are collected and written once a second;
 * when they come faster than that for long, the surplus is dropped: evidence is useful, it decides nothing.
 */
@ApplicationScoped
public class ConnectionEvidence {
    private static final Logger LOG = Logger.getLogger(ConnectionEvidence.class);
    private static final int MAX_WAITING = 10_000;

    private final ObjectMapper json;
    private final EntityManager entities;
    private final Clock clock;
    private final BackgroundJobs jobs;
    private final Groups groups;
    private final BlockingQueue<Seen> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
    private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("connection-evidence").factory());

    ConnectionEvidence(ObjectMapper json, EntityManager entities, Clock clock, BackgroundJobs jobs, Groups groups) {
        this.json = json;
        this.entities = entities;
        this.clock = clock;
        this.jobs = jobs;
        this.groups = groups;
    }

    private record Seen(
            boolean connected,
            String accountPublicKey,
            String userPublicKey,
            String issuer,
            String jti,
            Instant at,
            String lang,
            String version,
            String ip) {}

    /** Starts writing. */
    public void start() {
        var _ = writer.scheduleWithFixedDelay(
                jobs.watched("writing connection evidence", this::flush), 1, 1, TimeUnit.SECONDS);
    }

    /** Takes an event of a node; `$SYS.ACCOUNT.<account>.CONNECT` or `.DISCONNECT`. */
    public void accept(String subject, byte[] body) {
        try {
            JsonNode client = json.readTree(body).path("client");
            String user = text(client, "user");
            String account = text(client, "acc");
            if (user.startsWith("U") && account.startsWith("A")) {
                boolean connected = subject.endsWith(".CONNECT");
                Seen seen = new Seen(
                        connected,
                        account,
                        user,
                        text(client, "issuer_key"),
                        jti(client),
                        clock.instant(),
                        text(client, "lang"),
                        text(client, "ver"),
                        text(client, "host"));
                if (!waiting.offer(seen)) {
                    LOG.debug("dropped a connection event");
                }
            }
        } catch (IOException e) {
            LOG.debugf("an event on %s is no JSON", subject);
        }
    }

    /** A client says what it likes about itself: keep it short and storable. */
    private static String text(JsonNode client, String field) {
        return ClientText.of(client.path(field).asText(""), 64);
    }

    /** The node has verified the token, so its signature is not checked again. */
    private String jti(JsonNode client) {
        String[] parts = client.path("jwt").asText("").split("\\.", -1);
        if (parts.length != 3) {
            return null;
        }
        try {
            return text(json.readTree(Base64.getUrlDecoder().decode(parts[1])), "jti");
        } catch (IOException | IllegalArgumentException e) {
            return null;
        }
    }

    private void flush() {
        List<Seen> batch = new ArrayList<>();
        waiting.drainTo(batch);
        if (batch.isEmpty()) {
            return;
        }
        // Replicas that lock the same rows in the same order do not deadlock.
        batch.sort(Comparator.comparing(Seen::userPublicKey).thenComparing(seen -> String.valueOf(seen.jti())));
        try {
            Transaction.run(() -> writeIssuedHere(batch));
        } catch (RuntimeException e) {
            LOG.warnf("%d connection events could not be stored: %s", batch.size(), e.getMessage());
        }
    }

    /** A tenant-held key can sign any subject and token id. Its users change nothing here, and cost one query a batch. */
    private void writeIssuedHere(List<Seen> batch) {
        Set<String> own = groups.serviceHeld(batch.stream().map(Seen::issuer).collect(Collectors.toSet()));
        batch.stream().filter(seen -> own.contains(seen.issuer())).forEach(this::write);
    }

    private void write(Seen seen) {
        String set = seen.connected()
                ? "firstConnected = coalesce(firstConnected, :at), lastConnected = :at, connections = connections + 1,"
                        + " clientLang = :lang, clientVersion = :version, clientIp = :ip"
                : "lastDisconnected = :at";
        String which = seen.jti() != null
                ? "jti = :jti"
                : "issuedAt = (select max(o.issuedAt) from IssuanceEntity o where o.userPublicKey = :user)";
        var update = entities.createQuery("update IssuanceEntity i set " + set + " where i.userPublicKey = :user"
                        + " and i.accountId = (select a.accountId from AccountEntity a where a.publicKey = :account)"
                        + " and " + which)
                .setParameter("at", seen.at())
                .setParameter("user", seen.userPublicKey())
                .setParameter("account", seen.accountPublicKey());
        if (seen.connected()) {
            update.setParameter("lang", seen.lang())
                    .setParameter("version", seen.version())
                    .setParameter("ip", seen.ip());
        }
        if (seen.jti() != null) {
            update.setParameter("jti", seen.jti());
        }
        int _ = update.executeUpdate();
    }

    /** Writes what is waiting, since no other replica has these events. */
    void stop(@Observes ShutdownEvent event) {
        writer.close();
        flush();
    }
}

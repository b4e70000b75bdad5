package io.penstock.movein.link;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Dispatcher;
import io.nats.client.NUID;
import io.penstock.movein.plan.Side;
import io.penstock.movein.plan.StreamConfigs;
import io.penstock.movein.plan.StreamMove;
import io.penstock.movein.server.Deadline;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.Server;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.NatsHash;
import java.time.Duration;

/** The leaf link, as the clients of its two ends see it. */
public final class Link {
    private static final String RUNNING = "_INBOX.move-in.running";
    private static final String RELAYED = "$JS.move-in-";
    private static final Duration PROBE = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(100);

    private final Server origin;
    private final Server target;
    private final Dispatcher atOrigin;
    private final Dispatcher atTarget;
    private final String probe = "_INBOX.move-in." + NUID.nextGlobal();

    public Link(Server origin, Server target) {
        this.origin = origin;
        this.target = target;
        this.atOrigin = responder(origin);
        this.atTarget = responder(target).subscribe(probe);
        target.flush();
    }

    private static Dispatcher responder(Server server) {
        return server.nats().createDispatcher(request -> {
            if (request.getReplyTo() != null) {
                server.nats().publish(request.getReplyTo(), new byte[] {'+'});
            }
        });
    }

    /** Keeps a second run away: one run could give writes back to the origin while the other hands them over. */
    public void lock() {
        if (isAnswered(origin, RUNNING)) {
            throw new MoveException("another move-in is running on this account");
        }
        atOrigin.subscribe(RUNNING);
        origin.flush();
    }

    public boolean isUp() {
        return isAnswered(origin, probe);
    }

    public boolean await(Duration limit) {
        return awaitAt(origin, limit);
    }

    /** Waits until a client of this server of the origin reaches the target. */
    public boolean awaitAt(Server member, Duration limit) {
        Deadline deadline = Deadline.in(limit);
        while (!isAnswered(member, probe)) {
            if (!deadline.pause(POLL)) {
                return false;
            }
        }
        return true;
    }

    /** Returns when the origin knows all that the target has subscribed to so far; false if the link is down. */
    public boolean awaitInterest() {
        String subject = probe + "." + NUID.nextGlobal();
        atTarget.subscribe(subject);
        Deadline deadline = Deadline.in(origin.timeout());
        boolean known = isAnswered(origin, subject);
        while (!known && deadline.pause(Duration.ofMillis(2))) {
            known = isAnswered(origin, subject);
        }
        atTarget.unsubscribe(subject);
        return known;
    }

    private static boolean isAnswered(Server server, String subject) {
        return server.request(subject, null, new byte[0], PROBE) != null;
    }

    /** The prefix under which a mirror reaches its origin: the one it has, the origin's domain, or else a {@link #relay}. */
    public static String apiFor(StreamMove move, Side origin, Side target) {
        JsonNode stream = move.origin();
        JsonNode present = move.target().at("/config/mirror/external/api");
        boolean needsRelay = StreamConfigs.refusesMirrors(stream);
        if (present.isTextual() && (!needsRelay || move.isWithoutWrites())) {
            return present.asText();
        }
        if (!needsRelay && !origin.domain().isEmpty() && !origin.domain().equals(target.domain())) {
            return "$JS." + origin.domain() + ".API";
        }
        return RELAYED
                + NatsHash.of(GoTime.parse(stream.path("created").asText()).toString()) + ".API";
    }

    /**
     * Passes a mirror's requests on to the origin's API, if the prefix is not that of a domain. This spares the origin the restart
     * that setting a domain needs, and fits the request to the stream's consumer limits.
     * Answers and messages go over the link, not through the command.
     */
    public void relay(String api, JsonNode stream) {
        if (api.startsWith(RELAYED)) {
            String create = ".CONSUMER.CREATE." + StreamConfigs.name(stream);
            atOrigin.subscribe(api + create, request -> {
                JsonNode body = Server.parse(request);
                if (body.path("config") instanceof ObjectNode consumer) {
                    StreamConfigs.fitReader(consumer, stream);
                    origin.nats()
                            .publish(
                                    "$JS.API" + create, request.getReplyTo(), request.getHeaders(), Server.bytes(body));
                }
            });
            origin.flush();
        }
    }

    /** Whether a client of the target can acknowledge messages of the origin. */
    public boolean carriesAcks() {
        String subject = "$JS.ACK.move-in." + NUID.nextGlobal();
        String behind = probe + ".origin";
        atOrigin.subscribe(subject).subscribe(behind);
        Deadline deadline = Deadline.in(PROBE);
        while (!isAnswered(target, behind) && deadline.pause(POLL)) {
            // Interest crosses the link in order, so the first subscription is known once the second is.
        }
        boolean carried = isAnswered(target, subject);
        atOrigin.unsubscribe(subject).unsubscribe(behind);
        return carried;
    }
}

package io.penstock.jetstream.region;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests between the nodes of different regions, as JSON in the system account, where no tenant can publish. Owned by the
 * control loop.
 */
final class RegionRpc {
    private static final Logger LOG = LoggerFactory.getLogger(RegionRpc.class);
    private static final String PREFIX = "$JS.REGION.";

    private final GroupHost control;
    private final InternalClient system;
    private final String inbox;
    private final List<InternalClient.InternalSubscription> subscriptions = new ArrayList<>();
    private final Map<String, Consumer<byte[]>> waiting = new HashMap<>();
    private long calls;

    RegionRpc(GroupHost control, InternalClient system) {
        this.control = control;
        this.system = system;
        this.inbox = PREFIX + "REPLY." + Advisories.id(control.random()) + ".";
        subscribe(inbox + "*", (subject, reply, body) -> finish(subject, body));
    }

    private void subscribe(String pattern, Messages.Receiver receiver) {
        subscriptions.add(system.subscribe(pattern, Messages.onLoop(control::execute, receiver)));
    }

    /** Hears what {@link #broadcast} sends, from every region. */
    <Q> void listen(String verb, Class<Q> type, BiConsumer<Q, Consumer<Object>> handler) {
        subscribe(PREFIX + verb, (subject, reply, body) -> {
            Q request = read(body, type);
            if (request != null) {
                handler.accept(request, answer -> {
                    if (reply != null) {
                        send(reply, null, answer);
                    }
                });
            }
        });
    }

    /** Hears the requests to this region. Every node does, and one is to answer. */
    <Q> void serve(String verb, Class<Q> type, BiConsumer<Q, Consumer<Object>> handler) {
        listen(in(control.options().region(), verb), type, handler);
    }

    void broadcast(String verb, Object message) {
        send(PREFIX + verb, null, message);
    }

    /** Sends a request that has no answer. */
    void tell(String region, String verb, Object request) {
        broadcast(in(region, verb), request);
    }

    /** @param done gets the answer, or null when there is none in time; always in a later turn */
    <R> void ask(String region, String verb, Object request, Class<R> type, long timeoutNanos, Consumer<R> done) {
        assert OnLoop.check(control.loop());
        String reply = inbox + ++calls;
        boolean heard = send(PREFIX + in(region, verb), reply, request);
        GroupLoop.Timer timeout = control.loop().schedule(heard ? timeoutNanos : 0, () -> finish(reply, null));
        waiting.put(reply, body -> {
            timeout.cancel();
            done.accept(body == null ? null : read(body, type));
        });
    }

    private void finish(String reply, byte[] body) {
        assert OnLoop.check(control.loop());
        Consumer<byte[]> done = waiting.remove(reply);
        if (done != null) {
            done.accept(body);
        }
    }

    private static String in(String region, String verb) {
        return verb + "." + Subjects.fromUtf8(region);
    }

    private boolean send(String subject, String reply, Object message) {
        control.context().touched(system);
        return system.publish(Authority.COMMAND, subject, reply, Headers.NONE, JetStreamJson.write(message));
    }

    private static <T> T read(byte[] body, Class<T> type) {
        try {
            return JetStreamJson.readOwn(body, type);
        } catch (UncheckedIOException e) {
            LOG.warn(
                    "ignoring a message between regions that is not a valid {}: {}",
                    type.getSimpleName(),
                    e.getMessage());
            return null;
        }
    }

    void close() {
        subscriptions.forEach(InternalClient.InternalSubscription::close);
        waiting.clear();
    }
}

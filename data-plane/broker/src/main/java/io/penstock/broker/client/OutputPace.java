package io.penstock.broker.client;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.LinkAnswer;
import io.penstock.broker.internal.LinkProbe;
import io.penstock.broker.internal.WorkerLink;
import io.penstock.broker.routing.RoutingAccount;
import io.penstock.broker.sharing.HeaderBlock;
import io.penstock.broker.transport.SocketConnection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * One connection's end of a {@link WorkerLink}: keeps a probe until the output is short, or until the socket has taken
 * what came before it. Owned by the connection's loop.
 */
final class OutputPace {
    /** Further probes are dropped. A leader repeats one that gets no answer. */
    private static final int MAX_PROBES = 256;

    private record Scope(RoutingAccount account, String names) {}

    /** @param place the progress of the output at which all that came before the probe is written */
    private record Kept(RoutingAccount account, LinkProbe probe, boolean mayStop, long place) {
        void answer(LinkAnswer answer) {
            InternalClient client = account.internalClient(ConnectionKind.ACCOUNT);
            answer.send(client, probe);
            client.flush();
        }
    }

    private final SocketConnection connection;
    private final WorkerLink link;

    /** The headers of a request that has none of its own. */
    private final byte[] plainHeaders;

    private final Map<Scope, Kept> probes = new LinkedHashMap<>(0);
    private boolean reminding;

    OutputPace(SocketConnection connection, WorkerLink link) {
        this.connection = connection;
        this.link = link;
        this.plainHeaders = HeaderBlock.with(new byte[0], WorkerLink.HEADER, link.text());
    }

    byte[] withLink(byte[] headers) {
        return headers.length == 0 ? plainHeaders : HeaderBlock.with(headers, WorkerLink.HEADER, link.text());
    }

    void probed(RoutingAccount account, LinkProbe probe, boolean mayStop) {
        Scope scope = new Scope(account, probe.scope());
        if (connection.isClosing() || (probes.size() >= MAX_PROBES && !probes.containsKey(scope))) {
            return;
        }
        Kept earlier = probes.get(scope);
        long place = earlier != null && earlier.probe.mark() == probe.mark()
                ? earlier.place
                : connection.outbound.progress() + connection.pendingBytes();
        Kept kept = new Kept(account, probe, mayStop, place);
        probes.put(scope, kept);
        if (mayStop && connection.pendingBytes() > link.window()) {
            kept.answer(new LinkAnswer.Full(link.id()));
        }
        connection.backpressure.whenCaughtUp(this::answerAll);
        remindLater();
    }

    private void answerAll() {
        answerUpTo(Long.MAX_VALUE);
    }

    private void answerUpTo(long progress) {
        if (!probes.isEmpty()) {
            LinkAnswer room = new LinkAnswer.Room(link.dividedBy(probes.size()));
            probes.values().stream().filter(kept -> kept.place <= progress).forEach(kept -> kept.answer(room));
            probes.values().removeIf(kept -> kept.place <= progress);
        }
    }

    private void remindLater() {
        if (!reminding && !probes.isEmpty()) {
            reminding = true;
            var _ = connection.lane.loop.schedule(this::remind, LinkAnswer.REPEAT_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    /** A leader stops waiting for a connection that it no longer hears of. */
    private void remind() {
        reminding = false;
        if (!connection.isClosing()) {
            // Other traffic can keep the output long for good.
            answerUpTo(connection.outbound.progress());
            probes.values()
                    .forEach(kept ->
                            kept.answer(kept.mayStop ? new LinkAnswer.Full(link.id()) : new LinkAnswer.Waiting()));
            remindLater();
        }
    }
}

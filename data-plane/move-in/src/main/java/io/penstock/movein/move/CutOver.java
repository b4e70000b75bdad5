package io.penstock.movein.move;

import io.penstock.movein.link.Link;
import io.penstock.movein.plan.StreamMove;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One write pause, for one stream or for several that feed each other by republishing. A stream stops before those that it feeds,
 * and starts after them.
 */
public final class CutOver {
    /**
     * @param settle how long a queue waits in any case
     * @param ackPatience how long to wait for the workers' next acknowledgement
     * @param pausesConsumers whether the origin can pause them
     * @param allowsRepeats whether to go on although finished messages come again
     */
    public record Setting(
            Server origin,
            Server target,
            Link link,
            Duration settle,
            Duration ackPatience,
            boolean pausesConsumers,
            boolean allowsRepeats,
            Consumer<String> say) {}

    private final Setting setting;
    private final List<HandOver> streams;

    /** The streams whose writes the target does not take yet. */
    private final List<HandOver> waiting;

    /**
     * @param group feeders first
     * @param mirrors by stream
     */
    public CutOver(Setting setting, List<StreamMove> group, Map<String, Mirror> mirrors) {
        this.setting = setting;
        this.streams = group.stream()
                .map(move -> new HandOver(setting, move, mirrors.get(move.name())))
                .toList();
        this.waiting =
                new ArrayList<>(streams.stream().filter(HandOver::awaitsCutOver).toList());
    }

    /** The long part, which changes nothing at the origin. */
    public void prepare() {
        try {
            waiting.forEach(HandOver::prepare);
        } catch (MoveException e) {
            throw giveBack(e);
        }
    }

    /** @param pauses gets each stream's write pause; empty if an earlier run has ended it */
    public void run(Map<String, Optional<Duration>> pauses) {
        try {
            waiting.forEach(HandOver::pauseConsumers);
            waiting.forEach(HandOver::awaitWorkers);
            if (!waiting.isEmpty() && !setting.link.await(setting.target.timeout())) {
                throw new MoveException("the link is down");
            }
            waiting.forEach(HandOver::findUnfinished);
            waiting.forEach(HandOver::closeIn);
            waiting.forEach(HandOver::stopWrites);
            waiting.forEach(HandOver::completeCopy);
            while (!waiting.isEmpty()) {
                pauses.put(
                        waiting.getLast().name(), Optional.of(waiting.getLast().takeOver()));
                waiting.removeLast();
            }
        } catch (MoveException e) {
            throw giveBack(e);
        }
        for (HandOver stream : streams) {
            stream.finish();
            pauses.putIfAbsent(stream.name(), Optional.empty());
        }
    }

    private MoveException giveBack(MoveException cause) {
        List<String> lines = new ArrayList<>(List.of(cause.getMessage()));
        // The feeders of a stream that may take no writes stay stopped too.
        boolean serving = true;
        for (HandOver stream : waiting.reversed()) {
            try {
                serving = serving && stream.giveBack();
            } catch (MoveException e) {
                lines.add(e.getMessage());
                serving = false;
            }
            lines.add(stream.name()
                    + (serving
                            ? " works at the origin as before."
                            : " may take no writes until the command is run again."));
        }
        streams.stream()
                .filter(stream -> !waiting.contains(stream))
                .forEach(stream -> lines.add(stream.name() + " has paused consumers until the command is run again."));
        return new MoveException(String.join("\n", lines), cause);
    }
}

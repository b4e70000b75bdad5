package io.penstock.movein.move;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Message;
import io.penstock.movein.plan.StreamConfigs;
import io.penstock.movein.server.Server;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** A set of stream sequences. It takes 16 bytes for each run without a gap. */
final class Sequences {
    /** A server lists all deleted sequences in one reply. This many take about 5 MiB. */
    private static final long MAX_LISTED_GAPS = 500_000;

    /** Reading one message costs about as much as listing this many gaps. */
    private static final long GAPS_PER_MESSAGE = 100;

    /** The first and the last sequence of each run. */
    private long[] runs = new long[2];

    private int length;

    /**
     * The sequences that a stream holds, up to {@code through}. They come from its gaps or its messages, whichever is cheaper.
     *
     * @param stream its current info at this server
     */
    static Sequences of(Server server, JsonNode stream, long through) {
        Sequences held = new Sequences();
        String name = StreamConfigs.name(stream);
        long gaps = stream.at("/state/num_deleted").asLong();
        if (gaps == 0) {
            held.addListed(stream.path("state"), through);
        } else if (gaps
                <= Math.min(
                        MAX_LISTED_GAPS,
                        GAPS_PER_MESSAGE * stream.at("/state/messages").asLong())) {
            JsonNode detailed =
                    server.api("STREAM.INFO." + name, Server.object().put("deleted_details", true));
            held.addListed(detailed.path("state"), through);
        } else if (StreamConfigs.isQueue(stream)) {
            long at = server.messageFrom(name, ">", 1).path("seq").asLong();
            while (at > 0 && at <= through) {
                held.add(at, at);
                at = server.messageFrom(name, ">", at + 1).path("seq").asLong();
            }
        } else {
            try (StreamReader reader = new StreamReader(server, stream, Server.ALL_SUBJECTS, 0, through, false)) {
                for (Message message = reader.next(); message != null; message = reader.next()) {
                    long at = message.metaData().streamSequence();
                    held.add(at, at);
                }
            }
        }
        return held;
    }

    private void addListed(JsonNode state, long through) {
        if (state.path("messages").asLong() == 0) {
            return;
        }
        long from = state.path("first_seq").asLong();
        long last = Math.min(through, state.path("last_seq").asLong());
        long[] gaps = state.path("deleted")
                .valueStream()
                .mapToLong(JsonNode::asLong)
                .sorted()
                .toArray();
        for (long gap : gaps) {
            add(from, Math.min(last, gap - 1));
            from = Math.max(from, gap + 1);
        }
        add(from, last);
    }

    /** Adds a run above all others. An empty run is ignored. */
    private void add(long first, long last) {
        if (first > last) {
            return;
        }
        if (length == 0 || runs[length - 1] != first - 1) {
            runs = length < runs.length ? runs : Arrays.copyOf(runs, 2 * length);
            runs[length] = first;
            length += 2;
        }
        runs[length - 1] = last;
    }

    Sequences minus(Sequences other) {
        Sequences rest = new Sequences();
        int theirs = 0;
        for (int ours = 0; ours < length; ours += 2) {
            long from = runs[ours];
            long last = runs[ours + 1];
            for (; theirs < other.length && other.runs[theirs] <= last; theirs += 2) {
                rest.add(from, other.runs[theirs] - 1);
                from = Math.max(from, other.runs[theirs + 1] + 1);
                if (from > last) {
                    break;
                }
            }
            rest.add(from, last);
        }
        return rest;
    }

    /** The lowest sequence that is at least {@code from}; 0 if there is none. */
    long ceiling(long from) {
        int found = Arrays.binarySearch(runs, 0, length, from);
        int above = -found - 1;
        if (found >= 0 || above % 2 == 1) {
            return from;
        }
        return above < length ? runs[above] : 0;
    }

    long size() {
        return IntStream.range(0, length / 2)
                .mapToLong(run -> runs[2 * run + 1] - runs[2 * run] + 1)
                .sum();
    }

    LongStream from(long first) {
        return LongStream.iterate(ceiling(first), at -> at > 0, at -> ceiling(at + 1));
    }
}

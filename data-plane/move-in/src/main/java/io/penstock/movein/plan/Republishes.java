package io.penstock.movein.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.protocol.Subjects;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Which streams store what others republish. A server does not repeat a republish, so such streams share one write pause. */
public final class Republishes {
    private Republishes() {}

    /** Both arguments are stream infos. */
    static boolean feeds(JsonNode feeder, JsonNode fed) {
        String destination = StreamConfigs.republishedTo(feeder);
        if (destination.isEmpty() || StreamConfigs.name(feeder).equals(StreamConfigs.name(fed))) {
            return false;
        }
        // The functions that split or slice make any number of tokens; the others make one.
        String pattern = destination
                .replaceAll("(?i)[^.]*\\{\\{\\s*(split|slice).*", ">")
                .replaceAll("(?<![^.])(\\$\\d+|[^.]*\\{\\{[^.]*)(?![^.])", "*");
        return StreamConfigs.subjects(fed).stream().anyMatch(subject -> Subjects.overlap(pattern, subject));
    }

    private static boolean feeds(StreamMove feeder, StreamMove fed) {
        return feeds(feeder.origin(), fed.origin()) && feeder.awaitsCutOver() && fed.awaitsCutOver();
    }

    /** The streams that are cut over together. In each group a stream comes before those that it feeds. */
    public static List<List<StreamMove>> groups(List<StreamMove> moves) {
        List<List<StreamMove>> groups = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (StreamMove move : moves) {
            List<StreamMove> group = new ArrayList<>();
            addAfterFeeders(move, moves, seen, group);
            for (int i = 0; i < group.size(); i++) {
                for (StreamMove other : moves) {
                    if (feeds(group.get(i), other)) {
                        addAfterFeeders(other, moves, seen, group);
                    }
                }
            }
            if (!group.isEmpty()) {
                groups.add(group);
            }
        }
        return groups;
    }

    private static void addAfterFeeders(
            StreamMove move, List<StreamMove> moves, Set<String> seen, List<StreamMove> group) {
        if (seen.add(move.name())) {
            for (StreamMove other : moves) {
                if (feeds(other, move)) {
                    addAfterFeeders(other, moves, seen, group);
                }
            }
            group.add(move);
        }
    }
}

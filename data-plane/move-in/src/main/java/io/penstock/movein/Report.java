package io.penstock.movein;

import io.penstock.movein.plan.Amounts;
import io.penstock.movein.plan.Plan;
import io.penstock.movein.plan.Side;
import io.penstock.movein.plan.StreamMove;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the command prints. */
final class Report {
    private final PrintWriter out;

    Report(PrintWriter out) {
        this.out = out;
    }

    /** Names come from servers, so control characters are not passed to the terminal. */
    void say(String text) {
        out.println(text.replaceAll("[\\p{Cc}&&[^\\n]]", "?"));
        out.flush();
    }

    void side(String role, Side side) {
        say("%s: version %s, %s, account %s, %s, %s"
                .formatted(
                        role,
                        side.version(),
                        side.clustered() ? "a cluster" : "one server",
                        side.account().isEmpty() ? "unknown" : side.account(),
                        side.domain().isEmpty() ? "no domain" : "domain " + side.domain(),
                        Amounts.count(side.streams().size(), "stream")));
    }

    void plan(Plan plan) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("Stream", "Messages", "Size", "Consumers", "Step"));
        for (StreamMove move : plan.moves()) {
            rows.add(List.of(
                    move.name(),
                    move.origin().at("/state/messages").asText(),
                    Amounts.bytes(move.bytes()),
                    Integer.toString(move.consumers().size()),
                    step(move)));
        }
        table(rows);
        list("Notes", plan.notes());
    }

    private static String step(StreamMove move) {
        if (move.awaitsCutOver() && move.method() == StreamMove.Method.BACKUP) {
            return "back up and restore; writes pause while it is copied";
        }
        return switch (move.stage()) {
            case NEW -> "mirror, then cut over";
            case MIRRORING -> "mirrored; cut over";
            case TAKEN_OVER -> "cut over; finish the consumers";
            case MOVED -> "moved";
            case CLASH -> "blocked";
        };
    }

    void list(String heading, List<String> items) {
        if (!items.isEmpty()) {
            say("\n" + heading + ":");
            items.forEach(item -> say("- " + item.replace("\n", "\n  ")));
        }
    }

    void pauses(Map<String, Optional<Duration>> pauses) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("Stream", "Write pause"));
        pauses.forEach((name, pause) -> rows.add(
                List.of(name, pause.map(time -> time.toMillis() + " ms").orElse("in an earlier run"))));
        table(rows);
    }

    private void table(List<List<String>> rows) {
        if (rows.size() == 1) {
            return;
        }
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> row : rows) {
            for (int column = 0; column < widths.length; column++) {
                widths[column] = Math.max(widths[column], row.get(column).length());
            }
        }
        say("");
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < widths.length; column++) {
                line.append(row.get(column))
                        .repeat(' ', widths[column] - row.get(column).length() + 2);
            }
            say(line.toString().stripTrailing());
        }
    }
}

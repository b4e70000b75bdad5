package io.penstock.testkit.differential;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;

/** Makes publishes with the headers that JetStream reads, well formed and nearly so. */
final class Publishes {
    private final Dice dice;

    /** The place of the next message of the open atomic batch. */
    private int place = 1;

    private int batches;

    Publishes(Dice dice) {
        this.dice = dice;
    }

    Step next(JsonNode stream) {
        long lastSequence = stream.at("/state/last_seq").asLong();
        boolean counts = stream.at("/config/allow_msg_counter").asBoolean() && dice.percent(90);
        StringBuilder headers = new StringBuilder();
        if (dice.percent(place > 1 ? 70 : 6)) {
            headers.append(batch());
        }
        for (int left = dice.percent(50) ? 0 : 1 + dice.below(2); left > 0; left--) {
            headers.append(header(lastSequence));
        }
        if (counts) {
            headers.append(increment());
        } else if (stream.at("/config/allow_msg_schedules").asBoolean() && dice.percent(60)) {
            headers.append(dice.percent(80) ? schedule() : cancellation());
        }
        String body = counts && dice.percent(90) ? "" : dice.of("", "one", "x".repeat(45));
        return new Step.Request(dice.of("s.a", "s.a", "s.b", "s.c.d"), headers.toString(), body);
    }

    private String increment() {
        return line(
                "Nats-Incr",
                dice.percent(80)
                        ? dice.of("1", "+1", "-2", "0", "9".repeat(25))
                        : dice.of("", "-0", "007", "1.0", "1e1", "+-1", "1 ", "x"));
    }

    /** None of these fires during a sequence. */
    private String schedule() {
        String lines = line(
                "Nats-Schedule",
                dice.percent(80)
                        ? dice.of("@at 2101-01-01T00:00:00Z", "@every 2h", "0 0 0 29 2 *")
                        : dice.of("", "@at 2101", "@every 1ms", "@every 2h ", "0 0 0 30 2 *", "0 0 29 2 *", "@never"));
        if (dice.percent(95)) {
            lines += line("Nats-Schedule-Target", subject());
        }
        return lines
                + switch (dice.below(10)) {
                    case 0 -> line("Nats-Schedule-Source", subject());
                    case 1 -> line("Nats-Schedule-TTL", dice.of("1h", "never", "0", "1ms", "x", ""));
                    case 2 -> line("Nats-Schedule-Rollup", dice.of("sub", "all", "SUB", ""));
                    case 3 -> line("Nats-Schedule-Time-Zone", dice.of("UTC", "Asia/Tokyo", "Nowhere", ""));
                    default -> "";
                };
    }

    private String cancellation() {
        return line("Nats-Schedule-Next", dice.of("purge", "purge", "x", "")) + line("Nats-Scheduler", subject());
    }

    private String subject() {
        return dice.percent(85) ? dice.of("s.a", "s.b", "s.t", "s.t") : dice.of("s.*", "other", "s..a", "");
    }

    private String batch() {
        String lines = line("Nats-Batch-Id", "b" + batches) + line("Nats-Batch-Sequence", number(place++));
        if (dice.percent(8)) {
            lines += line("Nats-Required-Api-Level", dice.of("1", "+1", "-1", "", "x", "99", "1 "));
        }
        if (dice.percent(45)) {
            place = 1;
            batches++;
            lines += line("Nats-Batch-Commit", dice.of("1", "1", "1", "eob", "", "true", "1 "));
        }
        return lines;
    }

    private String header(long last) {
        return switch (dice.below(12)) {
            case 0, 1, 2 -> line("Nats-Msg-Id", dice.of("a", "b", "c", "a ", "A", "", "\u00c3\u00a4"));
            case 3 -> line("Nats-Expected-Stream", dice.of("S", "S", "T", "s", "S ", ""));
            case 4, 5 -> line("Nats-Expected-Last-Sequence", number(last));
            case 6 -> line("Nats-Expected-Last-Subject-Sequence", number(dice.percent(50) ? last : 0));
            case 7 ->
                line("Nats-Expected-Last-Subject-Sequence-Subject", dice.of("s.a", "s.*", "s.>", "other", ""))
                        + (dice.percent(80) ? line("Nats-Expected-Last-Subject-Sequence", number(last)) : "");
            case 8 -> line("Nats-Expected-Last-Msg-Id", dice.of("a", "b", "a ", ""));
            case 9 -> line("Nats-Rollup", dice.of("sub", "sub", "all", "SUB", "sub ", "other", ""));
            case 10 ->
                line(
                        "Nats-TTL",
                        dice.of("2h", "7200", "+2h", "1.5h", "never", "Never", "00", "999999999", "")
                                + (dice.percent(25) ? dice.of(" ", "x", "d") : ""));
            default -> rare();
        };
    }

    private String rare() {
        return switch (dice.below(7)) {
            case 0 -> increment();
            case 1 -> schedule();
            case 2 -> cancellation();
            case 3 -> line("Nats-Stream-Source", dice.of("x", ""));
            case 4 -> line("Nats-TTL", dice.of("0", "-1", "-1h", "500ms", "1.5"));
            case 5 -> line("Nats-Batch-Id", "");
            default -> line("Other", "value");
        };
    }

    private String number(long right) {
        if (dice.percent(70)) {
            return Long.toString(right);
        }
        return dice.of(
                Long.toString(right + 1),
                "+" + right,
                right + " ",
                right + ".0",
                "0x" + right,
                "0".repeat(20) + right,
                "-1",
                "None",
                "",
                "18446744073709551615",
                "99999999999999999999");
    }

    private String line(String name, String value) {
        if (dice.percent(90)) {
            return name + ": " + value + "\r\n";
        }
        return dice.of(
                        name + ":",
                        name + ":   ",
                        name + ":\t",
                        name + " : ",
                        name.toLowerCase(Locale.ROOT) + ": ",
                        "X-" + name + ": ",
                        "Other: value\n" + name + ": ")
                + value + "\r\n";
    }
}

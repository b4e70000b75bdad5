package io.penstock.benchmarks.latency;

import io.penstock.benchmarks.client.Spread;
import java.text.NumberFormat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** An SVG of p50 and p99 against rate. It has no background, and its colours suit light and dark pages. */
final class Chart {
    /** Latencies are in milliseconds; {@code faulty} if a round had lost or failed messages. */
    record Point(String side, int rate, Spread p50, Spread p99, boolean faulty) {}

    private static final String GREY = "#777f89";
    private static final List<String> COLOURS = List.of("#2f81f7", "#d9730d", "#2a9d78");
    private static final List<String> DASHES = List.of("none", "8 4", "2 4");
    private static final int TOP = 70;
    private static final int BOTTOM = 320;
    private static final int PANEL_WIDTH = 340;
    private static final int INSET = 25;

    private final StringBuilder svg = new StringBuilder();
    private final List<Point> points;
    private final List<String> sides;
    private final List<Integer> rates;

    /** The ends of the latency axis, as powers of ten. */
    private final int lowest;

    private final int highest;

    private Chart(List<Point> all) {
        points = all.stream().sorted(Comparator.comparingInt(Point::rate)).toList();
        sides = all.stream().map(Point::side).distinct().toList();
        rates = points.stream().map(Point::rate).distinct().toList();
        lowest = (int) Math.floor(Math.log10(Spread.of(all, p -> p.p50().min()).min()));
        highest = (int) Math.floor(Math.log10(Spread.of(all, p -> p.p99().max()).max())) + 1;
    }

    static String of(List<Point> points) {
        return new Chart(points).draw();
    }

    private String draw() {
        svg.append("""
                <svg xmlns="http://www.w3.org/2000/svg" width="840" height="400" viewBox="0 0 840 400" role="img"
                  font-family="sans-serif" font-size="13">
                <title>Publish-to-delivery latency against rate</title>
                """);
        for (int i = 0; i < sides.size(); i++) {
            int x = 440 - 75 * sides.size() + 150 * i;
            line("M" + x + " 18h32", COLOURS.get(i), 2.5, DASHES.get(i));
            text(x + 40, 22, "start", sides.get(i));
        }
        panel(65, "p50", Point::p50);
        panel(485, "p99", Point::p99);
        text(
                420,
                390,
                "middle",
                "Three replicas, 1 KiB. Median and range of the rounds, on logarithmic axes."
                        + (points.stream().anyMatch(Point::faulty) ? " A ring marks lost or failed messages." : ""));
        return svg.append("</svg>\n").toString();
    }

    private void panel(int left, String name, Function<Point, Spread> figure) {
        text(left, TOP - 14, "start", name + ", publish to delivery in ms");
        for (int power = lowest; power <= highest; power++) {
            double millis = Math.pow(10, power);
            line("M" + left + " " + y(millis) + "h" + PANEL_WIDTH, GREY, 0.4, "none");
            text(
                    left - 8,
                    y(millis) + 4,
                    "end",
                    NumberFormat.getInstance(Locale.ROOT).format(millis));
        }
        for (int rate : rates) {
            text(left + x(rate), BOTTOM + 20, "middle", String.format(Locale.ROOT, "%,d", rate));
        }
        text(left + PANEL_WIDTH / 2, BOTTOM + 40, "middle", "messages a second");
        for (int i = 0; i < sides.size(); i++) {
            series(left, i, figure);
        }
    }

    private void series(int left, int side, Function<Point, Spread> figure) {
        String colour = COLOURS.get(side);
        List<String> corners = new ArrayList<>();
        for (Point point : points) {
            if (point.side().equals(sides.get(side))) {
                Spread spread = figure.apply(point);
                // The sides are shifted slightly, so that their ranges do not cover each other.
                int x = left + x(point.rate()) + 3 * (side - 1);
                int y = y(spread.median());
                corners.add(x + " " + y);
                line("M" + x + " " + y(spread.min()) + "V" + y(spread.max()), colour, 1, "none");
                svg.append("<circle cx=\"%s\" cy=\"%s\" r=\"%s\" fill=\"%s\" stroke=\"%s\"/>\n"
                        .formatted(x, y, point.faulty() ? 7 : 3, point.faulty() ? "none" : colour, colour));
            }
        }
        line("M" + String.join("L", corners), colour, 2.5, DASHES.get(side));
    }

    private int x(int rate) {
        double first = rates.getFirst();
        double share = rates.size() == 1 ? 0.5 : Math.log(rate / first) / Math.log(rates.getLast() / first);
        return INSET + (int) Math.round(share * (PANEL_WIDTH - 2 * INSET));
    }

    private int y(double millis) {
        return BOTTOM - (int) Math.round((Math.log10(millis) - lowest) / (highest - lowest) * (BOTTOM - TOP));
    }

    private void line(String path, String colour, double width, String dashes) {
        svg.append("<path d=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"%s\" stroke-dasharray=\"%s\"/>\n"
                .formatted(path, colour, width, dashes));
    }

    private void text(int x, int y, String anchor, String text) {
        svg.append("<text x=\"%s\" y=\"%s\" text-anchor=\"%s\" fill=\"%s\">%s</text>\n"
                .formatted(x, y, anchor, GREY, text));
    }
}

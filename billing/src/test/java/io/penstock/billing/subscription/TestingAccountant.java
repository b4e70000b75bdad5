package io.penstock.billing.subscription;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Keeps one organisation's books by the guide alone, and imports nothing of billing. Times are epoch seconds and
 * amounts are cents. Unlike billing it knows each single use, and drains the allowance one use at a time.
 */
final class TestingAccountant {
    private static final BigDecimal GB = new BigDecimal("1e9");
    private static final long MINIMUM_CHARGE = 100;

    enum Scale {
        NO_PRICE,
        GRADUATED,
        VOLUME,
        PER_HUNDRED
    }

    /** Units up to {@code bound} cost {@code first} cents, and others {@code then}. */
    record Terms(String included, Scale scale, String first, long bound, String then) {
        static Terms free(String included) {
            return new Terms(included, Scale.NO_PRICE, "0", 0, "0");
        }

        static Terms each(String included, String cents) {
            return new Terms(included, Scale.GRADUATED, cents, 0, cents);
        }

        static Terms perHundred(String included, String cents) {
            return new Terms(included, Scale.PER_HUNDRED, cents, 0, cents);
        }
    }

    record Plan(String key, long fee, Terms egress, Terms storage, Terms connections) {}

    /** {@code item} is null for a carried amount. */
    record Line(String item, long net, long tax) {}

    record Document(List<Line> lines, long creditUsed) {
        long net() {
            return lines.stream().mapToLong(Line::net).sum();
        }

        long tax() {
            return lines.stream().mapToLong(Line::tax).sum();
        }

        long carried() {
            return lines.stream()
                    .filter(line -> line.item() == null)
                    .mapToLong(Line::net)
                    .sum();
        }

        long total() {
            return net() + tax() - creditUsed;
        }
    }

    private record Span(long from, long to) {
        long seconds() {
            return Math.max(0, to - from);
        }

        Span and(Span other) {
            return new Span(Math.max(from, other.from), Math.min(to, other.to));
        }

        boolean has(long time) {
            return from <= time && time < to;
        }
    }

    private record Use(long time, boolean storage, BigDecimal raw) {}

    private record Fee(Line line, long seconds, boolean newest) {}

    final List<Document> documents = new ArrayList<>();
    long credit;
    long carried;

    private final int taxPercent;
    private final List<Plan> plans = new ArrayList<>();
    private final List<Long> starts = new ArrayList<>();
    private final List<Span> suspensions = new ArrayList<>();
    private final List<Use> uses = new ArrayList<>();
    private final Map<Long, Long> connections = new TreeMap<>();
    private final Map<String, Long> secondsBilled = new HashMap<>();
    private final Map<String, Long> rated = new HashMap<>();
    private final Map<String, Long> charged = new HashMap<>();
    private final List<YearMonth> closed = new ArrayList<>();

    TestingAccountant(int taxPercent) {
        this.taxPercent = taxPercent;
    }

    Plan plan() {
        return plans.getLast();
    }

    void change(Plan plan, long at) {
        starts.add(starts.isEmpty() ? at : Math.max(at, starts.getLast()));
        plans.add(plan);
    }

    void suspend(long from, long to) {
        suspensions.add(new Span(from, to));
    }

    void use(long time, boolean storage, BigInteger raw) {
        uses.add(new Use(time, storage, new BigDecimal(raw)));
    }

    void connect(long hour, long count) {
        connections.merge(hour, count, Math::max);
    }

    /** The invoice counts from the time that the tenant confirmed, even if that clock was behind. */
    void upgrade(Plan plan, long at, YearMonth month) {
        plans.add(plan);
        starts.add(at);
        List<Fee> fees = fees(month).stream()
                .filter(fee -> fee.newest() || fee.line().net() < 0)
                .toList();
        if (new Document(fees.stream().map(Fee::line).toList(), 0).total() >= MINIMUM_CHARGE) {
            issue(book(fees));
        }
        change(plans.removeLast(), starts.removeLast());
    }

    void close(YearMonth month) {
        List<Line> lines = new ArrayList<>(book(fees(month)));
        closed.add(month);
        for (YearMonth each : closed) {
            usage(each).forEach((item, amount) -> {
                long owed = Math.max(amount - rated.getOrDefault(item, 0L), -charged.getOrDefault(item, 0L));
                if (owed != 0) {
                    rated.put(item, amount);
                    lines.add(taxed(item, owed));
                }
            });
        }
        lines.addAll(book(fees(month.plusMonths(1))));
        if (!lines.isEmpty()) {
            issue(lines);
        }
    }

    /** Spreads the amount over the charges and their tax. The largest remainders get the last cents. */
    void refund(Document invoice, long amount) {
        List<Line> lines =
                invoice.lines().stream().filter(line -> line.net() > 0).toList();
        long[] weights = lines.stream()
                .flatMapToLong(line -> LongStream.of(line.net(), line.tax()))
                .toArray();
        long sum = Arrays.stream(weights).sum();
        long[] parts =
                Arrays.stream(weights).map(weight -> weight * amount / sum).toArray();
        IntStream.range(0, weights.length)
                .boxed()
                .sorted(Comparator.comparingLong(i -> -(weights[i] * amount % sum)))
                .limit(amount - Arrays.stream(parts).sum())
                .forEach(i -> parts[i]++);
        record(new Document(
                IntStream.range(0, lines.size())
                        .mapToObj(i -> new Line("" + lines.get(i).item(), -parts[2 * i], -parts[2 * i + 1]))
                        .toList(),
                0));
    }

    private void issue(List<Line> charges) {
        List<Line> lines = new ArrayList<>(charges);
        lines.add(new Line(null, carried, 0));
        long gross = new Document(lines, 0).total();
        long used = Math.clamp(gross, 0, credit);
        carried = gross - used > 0 && gross - used < MINIMUM_CHARGE ? gross - used : 0;
        lines.add(new Line(null, -carried, 0));
        credit += Math.max(0, -gross) - used;
        record(new Document(lines, used));
    }

    private void record(Document document) {
        document.lines().forEach(line -> charged.merge(line.item(), line.net(), Long::sum));
        documents.add(document);
    }

    private List<Line> book(List<Fee> fees) {
        fees.forEach(fee -> secondsBilled.merge(fee.line().item(), fee.seconds(), Long::sum));
        return fees.stream().map(Fee::line).toList();
    }

    private List<Fee> fees(YearMonth month) {
        List<Fee> fees = new ArrayList<>();
        for (int phase = 0; phase < plans.size(); phase++) {
            String item = month + " fee " + phase;
            long billed = secondsBilled.getOrDefault(item, 0L);
            long seconds = inService(span(phase, month)) - billed;
            long amount = seconds >= 0
                    ? round(
                            number(plans.get(phase).fee() * seconds),
                            number(span(month).seconds()))
                    : round(number(charged.get(item) * seconds), number(billed));
            if (amount != 0) {
                fees.add(new Fee(taxed(item, amount), seconds, phase == plans.size() - 1));
            }
        }
        return fees;
    }

    private Map<String, Long> usage(YearMonth month) {
        Map<String, Long> amounts = new LinkedHashMap<>();
        sums(month, false, amounts);
        sums(month, true, amounts);
        for (int phase = 0; phase < plans.size(); phase++) {
            Span span = span(phase, month);
            long level = connections.entrySet().stream()
                    .filter(hour -> span.from() <= hour.getKey() && hour.getKey() + 3600 <= span.to())
                    .map(Map.Entry::getValue)
                    .sorted(Comparator.reverseOrder())
                    .skip(month.lengthOfMonth() * 24 / 20)
                    .findFirst()
                    .orElse(0L);
            Terms terms = plans.get(phase).connections();
            long hundreds = Math.max(0, Math.ceilDiv(level - Long.parseLong(terms.included()), 100));
            BigDecimal price = new BigDecimal(terms.first()).multiply(number(hundreds * inService(span)));
            amounts.put(
                    month + " connections " + phase,
                    round(price, number(span(month).seconds())));
        }
        return amounts;
    }

    /** Quantities are raw units times the month's seconds, which keeps them exact. */
    private void sums(YearMonth month, boolean storage, Map<String, Long> amounts) {
        BigDecimal seconds = number(span(month).seconds());
        BigDecimal perUnit = storage ? GB.multiply(seconds) : GB;
        List<Terms> terms = plans.stream()
                .map(plan -> storage ? plan.storage() : plan.egress())
                .toList();
        List<BigDecimal> shares = IntStream.range(0, plans.size())
                .mapToObj(i -> new BigDecimal(terms.get(i).included())
                        .multiply(perUnit)
                        .multiply(number(span(i, month).seconds())))
                .toList();
        BigDecimal left = shares.stream().reduce(BigDecimal.ZERO, BigDecimal::add);
        BigDecimal tierShare = BigDecimal.ZERO;
        List<BigDecimal> excessUpTo = new ArrayList<>(List.of(BigDecimal.ZERO));
        for (int phase = 0; phase < plans.size(); phase++) {
            Span span = span(phase, month);
            boolean free = terms.get(phase).scale() == Scale.NO_PRICE;
            BigDecimal own = shares.get(phase);
            BigDecimal excess = excessUpTo.getLast();
            for (Use use : uses) {
                if (use.storage() == storage
                        && span.has(use.time())
                        && (storage || suspensions.stream().noneMatch(pause -> pause.has(use.time())))) {
                    BigDecimal quantity = use.raw().multiply(seconds);
                    BigDecimal covered = free ? quantity.min(left).min(own) : quantity.min(left);
                    left = left.subtract(covered);
                    own = own.subtract(covered);
                    excess = free ? excess : excess.add(quantity).subtract(covered);
                }
            }
            excessUpTo.add(excess);
            tierShare = free ? tierShare : tierShare.add(perUnit.multiply(number(span.seconds())));
        }
        BigDecimal unit = perUnit.multiply(seconds);
        for (int phase = 0; phase < plans.size(); phase++) {
            Terms of = terms.get(phase);
            BigDecimal from = excessUpTo.get(phase);
            BigDecimal to = excessUpTo.get(phase + 1);
            BigDecimal bound = tierShare.multiply(number(of.bound()));
            BigDecimal atFirst = switch (of.scale()) {
                case NO_PRICE -> BigDecimal.ZERO;
                case GRADUATED -> to.min(bound).subtract(from.min(bound));
                case VOLUME -> excessUpTo.getLast().compareTo(bound) <= 0 ? to.subtract(from) : BigDecimal.ZERO;
                case PER_HUNDRED ->
                    hundreds(to, unit).subtract(hundreds(from, unit)).multiply(unit);
            };
            BigDecimal rest = of.scale() == Scale.PER_HUNDRED
                    ? BigDecimal.ZERO
                    : to.subtract(from).subtract(atFirst);
            BigDecimal price =
                    atFirst.multiply(new BigDecimal(of.first())).add(rest.multiply(new BigDecimal(of.then())));
            amounts.put(month + (storage ? " storage " : " egress ") + phase, round(price, unit));
        }
    }

    private static BigDecimal hundreds(BigDecimal quantity, BigDecimal unit) {
        return quantity.divide(unit.movePointRight(2), 0, RoundingMode.CEILING);
    }

    private long inService(Span span) {
        return span.seconds()
                - suspensions.stream()
                        .mapToLong(pause -> pause.and(span).seconds())
                        .sum();
    }

    private Span span(int phase, YearMonth month) {
        return span(month)
                .and(new Span(starts.get(phase), phase + 1 < starts.size() ? starts.get(phase + 1) : Long.MAX_VALUE));
    }

    private static Span span(YearMonth month) {
        long start = month.atDay(1).atStartOfDay().toEpochSecond(ZoneOffset.UTC);
        return new Span(start, start + month.lengthOfMonth() * 86_400L);
    }

    private Line taxed(String item, long net) {
        return new Line(item, net, round(number(net * taxPercent), number(100)));
    }

    private static BigDecimal number(long value) {
        return BigDecimal.valueOf(value);
    }

    private static long round(BigDecimal numerator, BigDecimal denominator) {
        return numerator.divide(denominator, 0, RoundingMode.HALF_UP).longValueExact();
    }
}

package io.penstock.billing.money;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Splits a whole number in proportion to weights by largest remainder, so that the parts add up to it. */
public final class Shares {
    private Shares() {}

    /** No weight is negative and at least one is positive. Among equal remainders the earlier part wins. */
    public static List<BigInteger> split(BigInteger whole, List<BigInteger> weights) {
        if (whole.signum() < 0) {
            return split(whole.negate(), weights).stream()
                    .map(BigInteger::negate)
                    .toList();
        }
        BigInteger total = weights.stream().reduce(BigInteger.ZERO, BigInteger::add);
        List<BigInteger> parts = new ArrayList<>();
        List<BigInteger> remainders = new ArrayList<>();
        BigInteger left = whole;
        for (BigInteger weight : weights) {
            BigInteger[] division = whole.multiply(weight).divideAndRemainder(total);
            parts.add(division[0]);
            remainders.add(division[1]);
            left = left.subtract(division[0]);
        }
        IntStream.range(0, parts.size())
                .boxed()
                .sorted(Comparator.<Integer, BigInteger>comparing(remainders::get)
                        .reversed())
                .limit(left.longValueExact())
                .forEach(index -> parts.set(index, parts.get(index).add(BigInteger.ONE)));
        return List.copyOf(parts);
    }
}

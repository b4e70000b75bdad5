package io.penstock.connectors.load;

import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** What became of the numbers below {@code sent}. Order counts within a key. */
record Tally(int sent, int lost, int repeated, int reordered) {
    /** Each line is a key, a space and a number. */
    static Tally of(int sent, Collection<String> lines) {
        BitSet seen = new BitSet();
        Map<String, Integer> highest = new HashMap<>();
        int repeated = 0;
        int reordered = 0;
        for (String line : lines) {
            String[] parts = line.split(" ", 2);
            int number = Objects.checkIndex(Integer.parseInt(parts[1].strip()), sent);
            if (seen.get(number)) {
                repeated++;
            } else if (highest.merge(parts[0], number, Math::max) != number) {
                reordered++;
            }
            seen.set(number);
        }
        return new Tally(sent, sent - seen.cardinality(), repeated, reordered);
    }

    Tally print(String name) {
        System.out.printf(
                Locale.ROOT,
                "%-13s %,9d sent, %,d lost, %,d repeated, %,d out of order%n",
                name,
                sent,
                lost,
                repeated,
                reordered);
        return this;
    }
}

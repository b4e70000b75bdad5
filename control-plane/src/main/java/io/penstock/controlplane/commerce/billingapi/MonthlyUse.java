package io.penstock.controlplane.commerce.billingapi;

import io.penstock.controlplane.commerce.billingapi.Workload.Quantity;
import io.penstock.support.problem.ProblemException;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Adds up the workloads and the plain quantities of an estimate's request. Pure. */
final class MonthlyUse {
    static final String WORKLOAD = "workload";
    static final int MAX_WORKLOADS = 20;

    private static final String CONNECTIONS = "connections";
    private static final long MAX_BYTES = 99_999_999_999_999_999L;

    private MonthlyUse() {}

    /** Declares the parameters, and returns each quantity by the name that billing knows. */
    static Map<String, Long> read(Query query, List<String> workloads) {
        List<String> texts = query.texts(WORKLOAD, workloads, MAX_WORKLOADS);
        Map<Quantity, Double> derived = new EnumMap<>(Quantity.class);
        for (int i = 0; i < texts.size(); i++) {
            String place = texts.size() == 1 ? "" : "number " + (i + 1) + ": ";
            parsed(WORKLOAD, place, texts.get(i), WorkloadText::read)
                    .during(Workload.MONTH)
                    .forEach((quantity, bytes) -> derived.merge(quantity, bytes, Double::sum));
        }
        long connections = given(query, CONNECTIONS, WorkloadText::count);
        // Without a workload, the caller states all protocol bytes.
        if (!texts.isEmpty()) {
            derived.merge(Quantity.PROTOCOL_BYTES, Workload.pingBytes(connections), Double::sum);
        }
        Map<String, Long> use = new LinkedHashMap<>();
        for (Quantity quantity : Quantity.values()) {
            String name = quantity.name().toLowerCase(Locale.ROOT);
            long given = given(query, name, WorkloadText::size);
            long added = Math.round(derived.getOrDefault(quantity, 0.0));
            if (given > MAX_BYTES - added) {
                throw ProblemException.invalidQuery(given > added ? name : WORKLOAD, name + " must stay below 100 PB");
            }
            use.put(name, given + added);
        }
        use.put(CONNECTIONS, connections);
        return use;
    }

    private static long given(Query query, String name, Function<String, Long> reader) {
        List<String> texts = query.texts(name);
        return texts.isEmpty() ? 0 : parsed(name, "", texts.getFirst(), reader);
    }

    private static <T> T parsed(String name, String place, String text, Function<String, T> reader) {
        try {
            return reader.apply(text);
        } catch (IllegalArgumentException wrong) {
            throw ProblemException.invalidQuery(name, place + wrong.getMessage());
        }
    }
}

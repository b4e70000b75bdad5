package io.penstock.controlplane.provisioning.sharing;

import io.penstock.protocol.Subjects;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Follows imports one step at a time. Paths multiply where imports overlap, so each step takes an import only once. */
final class ImportCycles {
    /** A message passes no more accounts than this. */
    private static final int DEEPEST = 16;

    /** @param account null for one of another organisation */
    private record Source(String account, String subject) {}

    private record Step(String local, Source source) {}

    private ImportCycles() {}

    /** Whether the import leads back to itself, or through more accounts than a message can pass. */
    static boolean isClosedBy(ImportEntity row, Function<String, List<ImportEntity>> importsOf) {
        Map<String, List<Step>> steps = new HashMap<>();
        String local = withWildcards(row.local());
        Collection<Source> reached = List.of(new Source(row.remoteAccountId, row.subject));
        for (int depth = 0; depth < DEEPEST && !reached.isEmpty(); depth++) {
            Set<Source> next = new HashSet<>();
            for (Source from : reached) {
                for (Step step : steps.computeIfAbsent(from.account, id -> stepsOf(importsOf.apply(id), row))) {
                    if (step.source.account != null && Subjects.overlap(step.local, from.subject)) {
                        next.add(step.source);
                    }
                }
            }
            if (next.stream().anyMatch(to -> to.account.equals(row.accountId) && Subjects.overlap(to.subject, local))) {
                return true;
            }
            reached = next;
        }
        return !reached.isEmpty();
    }

    private static List<Step> stepsOf(List<ImportEntity> imports, ImportEntity row) {
        return imports.stream()
                .filter(other -> !other.id.equals(row.id) && other.type.equals(row.type))
                .map(other -> new Step(withWildcards(other.local()), new Source(other.remoteAccountId, other.subject)))
                .toList();
    }

    /** With `*` for `$1` and the like. */
    private static String withWildcards(String local) {
        return local.replaceAll("\\$\\d+", "*");
    }
}

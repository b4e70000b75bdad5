package io.penstock.controlplane.provisioning.accountapi;

import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The regions that a request gives an account. Pure.
 *
 * @param others the open regions besides the home, in the configured order
 */
record RegionChoice(String home, List<String> others) {
    /** @param open the home first */
    static RegionChoice of(List<String> open) {
        return new RegionChoice(open.getFirst(), open.subList(1, open.size()));
    }

    List<String> open() {
        return Stream.concat(Stream.of(home), others.stream()).toList();
    }

    /**
     * The choice for a new account. Without {@code askedHome} its home is the usual one if that is open, else the first
     * that is.
     */
    static RegionChoice ofNew(String usualHome, String askedHome, List<String> askedOpen, List<String> known) {
        List<String> open = askedOpen == null ? null : checked(askedOpen, known);
        String home = askedHome != null
                ? checked("home_region", askedHome, known)
                : open == null || open.contains(usualHome) ? usualHome : open.getFirst();
        return new RegionChoice(home, List.of()).with(null, open, known);
    }

    /** Null leaves a part as it is. A new home is opened, and the former one stays open unless {@code askedOpen} lacks it. */
    RegionChoice with(String askedHome, List<String> askedOpen, List<String> known) {
        String nextHome = askedHome == null ? home : checked("home_region", askedHome, known);
        List<String> nextOpen = askedOpen == null ? open() : checked(askedOpen, known);
        if (askedOpen != null && !nextOpen.contains(nextHome)) {
            throw ProblemException.invalid(
                    "regions",
                    "home_region",
                    "must include the home region " + nextHome + "; set home_region to move the home");
        }
        return new RegionChoice(
                nextHome,
                known.stream()
                        .filter(name -> nextOpen.contains(name) && !name.equals(nextHome))
                        .toList());
    }

    List<String> closedBy(RegionChoice next) {
        return open().stream().filter(name -> !next.open().contains(name)).toList();
    }

    private static List<String> checked(List<String> names, List<String> known) {
        if (names.isEmpty()) {
            throw ProblemException.invalid("regions", "size", "at least the home region");
        }
        return names.stream().map(name -> checked("regions", name, known)).toList();
    }

    private static String checked(String field, String name, List<String> known) {
        String clean = name == null ? "" : name.strip().toLowerCase(Locale.ROOT);
        if (!known.contains(clean)) {
            throw ProblemException.invalid(
                    field, "region", "there is no such region; there are " + String.join(", ", known));
        }
        return clean;
    }
}

package io.penstock.chaos.check;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** I10: a term of a group has one leader. */
public final class TermCheck {
    private static final Pattern LEADS = Pattern.compile("group (\\S+): this node leads, term (\\d+)");

    /** A node says that it leads. */
    public record Claim(String group, long term, String node) {}

    private TermCheck() {}

    /** The claims in a node's log. */
    public static List<Claim> claims(String node, String log) {
        return LEADS.matcher(log)
                .results()
                .map(line -> new Claim(line.group(1), Long.parseLong(line.group(2)), node))
                .toList();
    }

    public static void check(Collection<Claim> claims, Violations violations) {
        Map<String, Set<String>> leaders = new TreeMap<>();
        for (Claim claim : claims) {
            leaders.computeIfAbsent("term " + claim.term() + " of " + claim.group(), term -> new TreeSet<>())
                    .add(claim.node());
        }
        leaders.forEach((term, nodes) -> {
            if (nodes.size() > 1) {
                violations.add("I10", "%s was led by %s".formatted(term, nodes));
            }
        });
    }
}

package io.penstock.claims;

import io.penstock.protocol.SubjectTree;
import io.penstock.protocol.Subjects;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** When nats-io/jwt refuses two exports of one kind, or two service imports from one account, in the same claims. */
public final class ShareOverlap {
    private ShareOverlap() {}

    /** Whether one subject contains the other. Subjects that merely intersect, like `a.*` and `*.b`, do not count. */
    public static boolean ofExports(String one, String other) {
        return SubjectRules.isContainedIn(one, other) || SubjectRules.isContainedIn(other, one);
    }

    /** The same for the local subjects of service imports, in which `$1` stands for `*`. */
    public static boolean ofServiceImports(String oneLocal, String otherLocal) {
        return ofExports(withWildcards(oneLocal), withWildcards(otherLocal));
    }

    /** Gives the indexes of each two subjects for which {@link #ofExports} holds, the lower first, without trying all pairs. */
    static void forEachPair(List<String> subjects, BiConsumer<Integer, Integer> action) {
        SubjectTree<Integer> tree = new SubjectTree<>(Integer[]::new);
        for (int i = 0; i < subjects.size(); i++) {
            tree.add(Subjects.fromUtf8(subjects.get(i)), null, i);
        }
        for (int inner = 0; inner < subjects.size(); inner++) {
            // The tree takes wildcards in a subject literally, so it finds the patterns that contain it.
            for (int outer : tree.match(Subjects.fromUtf8(subjects.get(inner))).plain()) {
                if (outer > inner) {
                    action.accept(inner, outer);
                } else if (outer < inner && !SubjectRules.isContainedIn(subjects.get(outer), subjects.get(inner))) {
                    action.accept(outer, inner);
                }
            }
        }
    }

    static String withWildcards(String local) {
        return Arrays.stream(local.split("\\.", -1))
                .map(token -> SubjectRules.reference(token).isPresent() ? "*" : token)
                .collect(Collectors.joining("."));
    }
}

package io.penstock.claims;

import java.util.Arrays;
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

    static String withWildcards(String local) {
        return Arrays.stream(local.split("\\.", -1))
                .map(token -> SubjectRules.reference(token).isPresent() ? "*" : token)
                .collect(Collectors.joining("."));
    }
}

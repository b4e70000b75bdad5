package io.penstock.controlplane.provisioning.credential;

import io.penstock.claims.RateLimits;
import io.penstock.claims.UserClaims;
import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Tags of a user, kept as one text with line ends between. */
final class UserTags {
    private static final int MOST = 64;
    private static final int LONGEST = 256;
    private static final int MOST_FORMER_NAMES = 4;

    private UserTags() {}

    static List<String> read(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split("\n"));
    }

    /** Fails with 422 for what could not be in a JWT. */
    static String write(List<String> tags) {
        boolean good = tags.size() <= MOST && tags.stream().allMatch(UserTags::isTag);
        if (!good) {
            throw ProblemException.invalid(
                    "tags",
                    "at most " + MOST + ", each with 1 to " + LONGEST + " characters and no commas or line ends");
        }
        if (tags.stream().anyMatch(RateLimits::isTag)) {
            throw ProblemException.invalid("tags", "reserved", "penstock-rate is reserved; set rate_limits instead");
        }
        if (tags.stream()
                .anyMatch(tag -> tag.strip().toLowerCase(Locale.ROOT).startsWith(UserClaims.FORMER_NAME_TAG_PREFIX))) {
            throw ProblemException.invalid(
                    "tags", "reserved", "penstock-former-name is reserved; the service sets it after a rename");
        }
        return String.join("\n", tags);
    }

    /** Adds a renamed user's earlier names, newest first, as far as there is room. */
    static List<String> withFormerNames(List<String> tags, List<String> names) {
        Stream<String> former = names.stream()
                .map(name -> UserClaims.FORMER_NAME_TAG_PREFIX + name)
                .limit(MOST_FORMER_NAMES);
        return Stream.concat(tags.stream(), former).limit(MOST).toList();
    }

    private static boolean isTag(String tag) {
        return tag != null
                && !tag.isBlank()
                && tag.length() <= LONGEST
                && tag.chars().noneMatch(c -> c == ',' || c < 0x20);
    }
}

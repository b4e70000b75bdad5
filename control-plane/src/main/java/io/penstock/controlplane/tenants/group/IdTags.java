package io.penstock.controlplane.tenants.group;

import io.penstock.claims.JwtEncoder;
import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The keys of the tags that a template puts into subjects. Credentials hold tags in lower case, so {@code Alice} would get the
 * subjects of {@code alice}. In a preset a value must also be one literal token, as {@code *} or {@code alice.x} would reach them too.
 *
 * @param inSubjects those of presets and of the allow and deny lists
 */
public record IdTags(Set<String> inPresets, Set<String> inSubjects) {
    private static final Pattern CALL = Pattern.compile("\\{\\{ *tag\\(([^{}]+)\\) *}}", Pattern.CASE_INSENSITIVE);
    private static final Pattern TOKEN = Pattern.compile("[^.*>\\s]+");

    public static IdTags of(ScopeTemplate template) {
        ScopeTemplate whole = template.compiled();
        Stream<String> ofPresets = template.withDefaults().presets().stream()
                .flatMap(preset -> Stream.concat(
                        PresetSubjects.subscribe(preset, true).stream(),
                        PresetSubjects.publish(preset, List.of()).stream()));
        Stream<String> all = Stream.of(whole.publish(), whole.subscribe())
                .flatMap(lists -> Stream.concat(lists.allow().stream(), lists.deny().stream()));
        return new IdTags(keys(ofPresets), keys(all));
    }

    private static Set<String> keys(Stream<String> subjects) {
        return subjects.flatMap(subject -> CALL.matcher(subject).results())
                .map(call -> call.group(1).strip().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    /** The keys that the earlier template did not use in the same way. */
    public IdTags addedTo(IdTags earlier) {
        return new IdTags(without(inPresets, earlier.inPresets), without(inSubjects, earlier.inSubjects));
    }

    private static Set<String> without(Set<String> keys, Set<String> others) {
        return keys.stream().filter(Predicate.not(others::contains)).collect(Collectors.toSet());
    }

    public boolean isEmpty() {
        return inPresets.isEmpty() && inSubjects.isEmpty();
    }

    /** Whether a preset makes subjects of this tag. */
    public boolean isId(String tag) {
        return tag.contains(":") && inPresets.contains(key(tag));
    }

    /** Whether a credential holds another value than this tag's. */
    public static boolean losesCase(String tag) {
        return !value(tag).equals(value(JwtEncoder.signedTag(tag)));
    }

    /** Whether two tags have different values, and are the same in a credential. */
    public static boolean collide(String one, String other) {
        return JwtEncoder.signedTag(one).equals(JwtEncoder.signedTag(other))
                && !value(one).equals(value(other));
    }

    /** Fails with 422 on {@code field} if one of the user's tags cannot be part of a subject. */
    public void check(String field, String user, List<String> tags) {
        for (String tag : tags) {
            String named =
                    "the tag " + tag + " of user " + user + " is part of the group's subjects, so it needs a value ";
            if (isId(tag) && !TOKEN.matcher(value(tag).stripTrailing()).matches()) {
                throw ProblemException.invalid(field, named + "without dots, blanks or wildcards");
            }
            if ((isId(tag) || inSubjects.contains(key(tag))) && losesCase(tag)) {
                throw ProblemException.invalid(
                        field, named + "without capital letters; a credential holds tags in lower case");
            }
        }
    }

    private static String key(String tag) {
        return tag.split(":", 2)[0].strip().toLowerCase(Locale.ROOT);
    }

    private static String value(String tag) {
        return tag.contains(":") ? tag.substring(tag.indexOf(':') + 1) : "";
    }
}

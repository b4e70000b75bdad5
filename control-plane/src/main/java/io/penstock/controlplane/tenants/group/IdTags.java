package io.penstock.controlplane.tenants.group;

import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tags that name a user's own inbox, bucket or consumer in a template's presets. Their values must be one literal token,
 * because {@code *} or {@code alice.x} would reach into the subjects of {@code alice}.
 */
public record IdTags(Set<String> keys) {
    private static final Pattern CALL = Pattern.compile("\\{\\{tag\\(([\\w-]+)\\)}}");
    private static final Pattern TOKEN = Pattern.compile("[^.*>\\s]+");

    public static IdTags of(ScopeTemplate template) {
        return new IdTags(template.withDefaults().presets().stream()
                .flatMap(preset -> preset.kind() == Preset.Kind.INBOX
                        ? PresetSubjects.subscribe(preset, true).stream()
                        : Stream.of(preset.bucket(), preset.consumer()))
                .filter(Objects::nonNull)
                .flatMap(name -> CALL.matcher(name).results())
                .map(call -> call.group(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet()));
    }

    /** Fails with 422 on {@code field} if one of the user's tags cannot serve as an id. */
    public void check(String field, String user, List<String> tags) {
        for (String tag : tags) {
            String[] parts = tag.strip().toLowerCase(Locale.ROOT).split(":", 2);
            if (parts.length == 2
                    && keys.contains(parts[0])
                    && !TOKEN.matcher(parts[1]).matches()) {
                throw ProblemException.invalid(
                        field,
                        "the tag " + tag + " of user " + user + " names an inbox, bucket or consumer,"
                                + " so it needs a value without dots, blanks or wildcards");
            }
        }
    }
}

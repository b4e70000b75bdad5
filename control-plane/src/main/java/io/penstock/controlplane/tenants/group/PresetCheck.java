package io.penstock.controlplane.tenants.group;

import io.penstock.controlplane.platform.web.Names;
import io.penstock.support.problem.ProblemException.InvalidParameter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Finds what is wrong with a template's presets. */
final class PresetCheck {
    static final int MAX_PRESETS = 32;
    private static final String NAME_RULE = "a name is needed: " + Names.BROKER_RULE + " and without {{";

    private final List<InvalidParameter> wrong = new ArrayList<>();

    private PresetCheck() {}

    static List<InvalidParameter> faults(String field, List<Preset> presets) {
        PresetCheck check = new PresetCheck();
        if (presets.size() > MAX_PRESETS) {
            check.refuse(field, "size", "at most " + MAX_PRESETS + " presets");
        } else {
            for (int i = 0; i < presets.size(); i++) {
                check.preset(field + "[" + i + "]", presets.get(i));
            }
        }
        return check.wrong;
    }

    private void preset(String at, Preset preset) {
        if (preset == null || preset.kind() == null) {
            refuse(at + ".kind", "required", "a kind is needed");
            return;
        }
        Preset.Kind kind = preset.kind();
        boolean consumes = kind == Preset.Kind.CONSUME;
        field(
                at + ".subjects",
                preset.subjects(),
                kind.takesSubjects(),
                subjects -> areSubjects(subjects, kind),
                "at least one subject is needed, and each must be valid");
        field(at + ".stream", preset.stream(), consumes, PresetCheck::isName, NAME_RULE);
        if (preset.consumer() != null) {
            field(at + ".consumer", preset.consumer(), consumes, PresetCheck::isName, NAME_RULE);
        }
        field(
                at + ".bucket",
                preset.bucket(),
                kind.takesBucket(),
                bucket -> bucket.matches(Names.BUCKET),
                "a bucket's name is needed: letters, digits, _ and -");
    }

    private <T> void field(String field, T value, boolean used, Predicate<T> valid, String rule) {
        if (used && (value == null || !valid.test(value))) {
            refuse(field, "value", rule);
        } else if (!used && value != null) {
            refuse(field, "unused", "this kind of preset does not take it");
        }
    }

    /** Only a subscription has a queue name behind its subject. */
    private static boolean areSubjects(List<String> subjects, Preset.Kind kind) {
        return !subjects.isEmpty()
                && subjects.stream()
                        .allMatch(subject -> subject != null
                                && TemplateCheck.isPattern(subject)
                                && !(kind == Preset.Kind.PUBLISH && subject.contains(" ")));
    }

    /** The broker would read two opening braces in a name as a template function. */
    private static boolean isName(String name) {
        return Names.isBrokerName(name) && !name.contains("{{");
    }

    private void refuse(String field, String rule, String reason) {
        wrong.add(new InvalidParameter(field, rule, reason, "body"));
    }
}

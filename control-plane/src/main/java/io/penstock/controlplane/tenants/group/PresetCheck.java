package io.penstock.controlplane.tenants.group;

import io.penstock.controlplane.platform.web.Names;
import io.penstock.support.problem.ProblemException.InvalidParameter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Finds what is wrong with a template's presets. */
final class PresetCheck {
    static final int MAX_PRESETS = 32;
    private static final String NAME_RULE = "a name is needed: " + Names.BROKER_RULE + " and without {{";
    private static final String ID_RULE = ", except in {{tag(KEY)}} or {{subject()}}";
    private static final Pattern USER_ID = Pattern.compile(TemplateFunctions.USER_ID);
    private static final Pattern OWN_INBOX = Pattern.compile("_INBOX_[\\w-]*" + TemplateFunctions.USER_ID + "\\.>");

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
        subjects(at + ".subjects", preset);
        field(at + ".stream", preset.stream(), consumes, PresetCheck::isName, NAME_RULE);
        if (preset.consumer() != null) {
            field(at + ".consumer", preset.consumer(), consumes, name -> isName(filledIn(name)), NAME_RULE + ID_RULE);
        }
        field(
                at + ".bucket",
                preset.bucket(),
                kind.takesBucket(),
                bucket -> filledIn(bucket).matches(Names.BUCKET),
                "a bucket's name is needed: letters, digits, _, -, {{tag(KEY)}} and {{subject()}}");
    }

    private void subjects(String field, Preset preset) {
        if (preset.kind() != Preset.Kind.INBOX) {
            field(
                    field,
                    preset.subjects(),
                    preset.kind().takesSubjects(),
                    subjects -> areSubjects(subjects, preset.kind()),
                    "at least one subject is needed, and each must be valid");
            TemplateCheck.functions(field, preset.subjects(), wrong);
        } else if (preset.subjects() != null) {
            field(
                    field,
                    preset.subjects(),
                    true,
                    subjects -> areSubjects(subjects, preset.kind())
                            && subjects.stream().allMatch(OWN_INBOX.asMatchPredicate()),
                    "an inbox must differ for each user: _INBOX_{{tag(KEY)}}.> or _INBOX_{{subject()}}.>");
        }
    }

    /** Letters stand in for each function. They keep its length, so that the limit on a name bounds the text too. */
    private static String filledIn(String name) {
        return USER_ID.matcher(name).replaceAll(call -> "x".repeat(call.group().length()));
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

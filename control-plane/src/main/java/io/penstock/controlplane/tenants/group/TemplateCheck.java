package io.penstock.controlplane.tenants.group;

import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.problem.ProblemException.InvalidParameter;
import jakarta.inject.Singleton;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks a group's template before anything is signed with it. */
@Singleton
public class TemplateCheck {
    private static final int MOST = 1000;
    private static final int MOST_CONNECTIONS = 10_000;
    private static final Set<String> CONNECTION_TYPES =
            Set.of("STANDARD", "WEBSOCKET", "LEAFNODE", "MQTT", "MQTT_WS", "IN_PROCESS");
    private static final Pattern CIDR =
            Pattern.compile("(\\d{1,3}(?:\\.\\d{1,3}){3}|\\p{XDigit}{0,4}:[\\p{XDigit}.:]{1,44})/(\\d{1,3})");

    public void validate(ScopeTemplate template) {
        if (template == null) {
            return;
        }
        validate("template", template);
    }

    /** As the field `at` of a body. */
    public void validate(String at, ScopeTemplate template) {
        List<InvalidParameter> wrong = new ArrayList<>();
        permission(at + ".publish", template.publish(), wrong);
        permission(at + ".subscribe", template.subscribe(), wrong);
        if (template.responses() != null) {
            try {
                Durations.parse(template.responses().ttl());
            } catch (IllegalArgumentException | NullPointerException malformed) {
                wrong.add(body(at + ".responses.ttl", "duration", "a duration such as 90s, 15m or 72h"));
            }
        }
        atLeastUnlimited(at + ".subscriptions", template.subscriptions(), wrong);
        atLeastUnlimited(at + ".payload_bytes", template.payloadBytes(), wrong);
        atLeastUnlimited(at + ".data_bytes", template.dataBytes(), wrong);
        connections(at + ".connections", template.connections(), wrong);
        each(at + ".connection_types", template.connectionTypes(), CONNECTION_TYPES::contains, wrong);
        each(at + ".source_cidrs", template.sourceCidrs(), TemplateCheck::isCidr, wrong);
        if (template.presets() != null) {
            wrong.addAll(PresetCheck.faults(at + ".presets", template.presets()));
        }
        if (wrong.isEmpty()) {
            // The domain's subjects are bounded by the number of presets, and do not count against the tenant.
            ScopeTemplate compiled = template.compiled();
            if (Math.max(
                            compiled.publish().allow().size(),
                            compiled.subscribe().allow().size())
                    > MOST) {
                wrong.add(body(
                        at + ".presets", "size", "with the allow lists they make more than " + MOST + " subjects"));
            }
        }
        if (!wrong.isEmpty()) {
            throw ProblemException.invalid(ErrorCode.VALIDATION_FAILED, wrong);
        }
    }

    private static void permission(String field, ScopeTemplate.SubjectPermission given, List<InvalidParameter> wrong) {
        if (given != null) {
            subjects(field + ".allow", given.allow(), wrong);
            subjects(field + ".deny", given.deny(), wrong);
        }
    }

    private static void subjects(String field, List<String> subjects, List<InvalidParameter> wrong) {
        each(field, subjects, TemplateCheck::isPattern, wrong);
        functions(field, subjects, wrong);
    }

    static void functions(String field, List<String> subjects, List<InvalidParameter> wrong) {
        for (int i = 0; subjects != null && i < subjects.size(); i++) {
            if (subjects.get(i) != null && TemplateFunctions.isMistyped(subjects.get(i))) {
                wrong.add(body(field + "[" + i + "]", "function", TemplateFunctions.RULE));
            }
        }
    }

    private static boolean isCidr(String text) {
        Matcher cidr = CIDR.matcher(text);
        if (!cidr.matches()) {
            return false;
        }
        try {
            InetAddress _ = InetAddress.ofLiteral(cidr.group(1));
            return Integer.parseInt(cidr.group(2)) <= (text.contains(":") ? 128 : 32);
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static void each(
            String field,
            List<String> values,
            java.util.function.Predicate<String> allowed,
            List<InvalidParameter> wrong) {
        if (values == null) {
            return;
        }
        if (values.size() > MOST) {
            wrong.add(body(field, "size", "at most " + MOST + " entries"));
        }
        for (int i = 0; i < values.size(); i++) {
            if (values.get(i) == null || !allowed.test(values.get(i))) {
                wrong.add(body(field + "[" + i + "]", "value", "this value is not allowed here"));
            }
        }
    }

    private static void connections(String field, Long most, List<InvalidParameter> wrong) {
        if (most != null && most != -1 && (most < 1 || most > MOST_CONNECTIONS)) {
            String zero = most == 0 ? "; to keep a user out, disable it" : "";
            wrong.add(body(
                    field, "range", "from 1 to " + MOST_CONNECTIONS + " for each user, or -1 for unlimited" + zero));
        }
    }

    private static void atLeastUnlimited(String field, Long value, List<InvalidParameter> wrong) {
        if (value != null && value < -1) {
            wrong.add(body(field, "min", "-1 for unlimited, or a number from 0"));
        }
    }

    /** A subject with wildcards, and optionally a queue name after a space. */
    static boolean isPattern(String text) {
        String[] parts = text.split(" ", -1);
        return parts.length <= 2
                && text.length() <= 255
                && java.util.Arrays.stream(parts).allMatch(part -> SubjectPatterns.isPattern(withoutFunctions(part)));
    }

    /** `{{name()}}` and the like stand for tokens. */
    private static String withoutFunctions(String part) {
        return part.replaceAll("\\{\\{[^{}]*}}", "x");
    }

    private static InvalidParameter body(String field, String rule, String reason) {
        return new InvalidParameter(field, rule, reason, "body");
    }
}

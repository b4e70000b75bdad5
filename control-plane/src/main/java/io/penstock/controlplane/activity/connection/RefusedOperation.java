package io.penstock.controlplane.activity.connection;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import jakarta.annotation.Nullable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a client tried when the broker refused it. */
@Schema
public record RefusedOperation(
        @Doc(values = {"publish", "subscribe", "deliver"}) String action,
        String subject,
        @Nullable String queue,

        @Nullable @Doc("Why, if the broker says more than that it refused.")
        String cause) {
    private static final String QUOTED = "\"((?:[^\"\\\\]|\\\\.)++)\"";
    private static final Pattern REASON = Pattern.compile(
            " for (Publish|Subscription|Delivery) to " + QUOTED + "(?: using queue " + QUOTED + ")?(?:[:,] (.+))?");

    /** Reads the protocol's error text. Null if that names no subject, or was cut off within it. */
    static RefusedOperation in(String reason) {
        Matcher found = REASON.matcher(reason);
        if (!found.find()) {
            return null;
        }
        String action = switch (found.group(1)) {
            case "Publish" -> "publish";
            case "Subscription" -> "subscribe";
            default -> "deliver";
        };
        return new RefusedOperation(action, unescaped(found.group(2)), unescaped(found.group(3)), found.group(4));
    }

    private static String unescaped(String text) {
        return text == null ? null : text.replaceAll("\\\\(.)", "$1");
    }
}

package io.penstock.admin.realm;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** This release's realm, with one installation's addresses and secrets filled in. */
final class Definition {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(PENSTOCK_\\w+)}");

    private final String name;
    private final String publicUrl;
    private final Map<String, String> values;

    Definition(String name, String publicUrl, String consoleSecret, String adminSecret) {
        this.name = name;
        this.publicUrl = publicUrl;
        this.values = Map.of(
                "PENSTOCK_PUBLIC_URL", publicUrl,
                "PENSTOCK_CONSOLE_CLIENT_SECRET", consoleSecret,
                "PENSTOCK_CONTROL_PLANE_CLIENT_SECRET", adminSecret);
        values.forEach(Definition::requireUsable);
    }

    /** The control plane sends a client's secret unencoded, and Keycloak URL-decodes it. */
    private static void requireUsable(String variable, String value) {
        if (variable.endsWith("_SECRET") && (value.contains("+") || value.contains("%"))) {
            throw new AdminException(variable + " cannot contain + or %. Make one with: openssl rand -hex 24");
        }
    }

    String name() {
        return name;
    }

    /** The realm's path in the admin API. */
    String path() {
        return "/realms/" + name;
    }

    String publicUrl() {
        return publicUrl;
    }

    /** What Keycloak can import. */
    ObjectNode realm() {
        return read("/penstock-realm.json").put("realm", name);
    }

    private ObjectNode read(String resource) {
        try (InputStream in = Definition.class.getResourceAsStream(resource)) {
            String text = VARIABLE.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .replaceAll(variable -> Matcher.quoteReplacement(
                            new String(JsonStringEncoder.getInstance().quoteAsString(values.get(variable.group(1))))));
            return (ObjectNode) Json.MAPPER.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(resource, e);
        }
    }
}

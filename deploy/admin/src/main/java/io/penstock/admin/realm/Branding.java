package io.penstock.admin.realm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.support.Json;
import java.util.Arrays;
import java.util.stream.Collectors;

/** Chooses the login theme and the content security policy that goes with it. Pure. */
final class Branding {
    static final String THEME = "penstock";
    private static final String POLICY = "/browserSecurityHeaders/contentSecurityPolicy";

    private Branding() {}

    /**
     * The realm's fields as they should be. An operator's own theme stays, and in an operator's own policy only the console's address
     * changes.
     *
     * @param shipped this release's realm
     * @param formerUrl the console's address until now
     */
    static ObjectNode wanted(JsonNode present, JsonNode shipped, boolean installed, String formerUrl, String url) {
        String theme = present.path("loginTheme").asText("");
        boolean ownTheme = !theme.isEmpty() && !THEME.equals(theme);
        String strict = shipped.at(POLICY).asText();
        // Keycloak's own pages have inline scripts and styles.
        String loose = strict.replaceAll("(script|style)-src 'self'", "$0 'unsafe-inline'");
        String policy = moved(present.at(POLICY).asText(), formerUrl, url);
        if (!ownTheme && (policy.equals(strict) || policy.equals(loose))) {
            policy = installed ? strict : loose;
        }
        ObjectNode wanted = Json.object();
        if (!ownTheme && installed == theme.isEmpty()) {
            wanted.put("loginTheme", installed ? THEME : "");
        }
        if (!policy.isEmpty()) {
            wanted.putObject("browserSecurityHeaders").put("contentSecurityPolicy", policy);
        }
        return wanted;
    }

    private static String moved(String policy, String from, String to) {
        return Arrays.stream(policy.splitWithDelimiters("[ ;]", -1))
                .map(part -> !part.isEmpty() && part.equals(from) ? to : part)
                .collect(Collectors.joining());
    }
}

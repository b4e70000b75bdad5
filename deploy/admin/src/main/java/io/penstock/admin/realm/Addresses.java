package io.penstock.admin.realm;

import io.penstock.admin.support.AdminException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;

/** Checks the addresses and names that the operator gives. Pure. */
public final class Addresses {
    private Addresses() {}

    /** Scheme, host and port, without a slash at the end. */
    public static String origin(String option, String text) {
        URI uri = parse(option, text);
        if (!uri.getRawPath().isEmpty()) {
            throw new AdminException(option + " cannot have a path: " + text);
        }
        return uri.toString();
    }

    static String keycloak(String text) {
        URI uri = parse("--url", text);
        if (uri.getRawPath().contains("/realms/")) {
            throw new AdminException("--url is Keycloak's own address. Leave out /realms/ and what follows.");
        }
        return uri.toString();
    }

    static String realm(String name) {
        if (!name.matches("[A-Za-z0-9][\\w.-]*") || "master".equalsIgnoreCase(name)) {
            throw new AdminException("--realm must be letters, digits, dots and hyphens, and not master");
        }
        return name;
    }

    private static URI parse(String option, String text) {
        String wanted = option + " must be an address such as https://example.com, not \"" + text + "\"";
        try {
            URI uri = new URI(text.strip().replaceFirst("/+$", ""));
            boolean web = uri.getScheme() != null
                    && uri.getScheme().toLowerCase(Locale.ROOT).matches("https?");
            if (!web
                    || uri.getHost() == null
                    || uri.getRawUserInfo() != null
                    || uri.getRawQuery() != null
                    || uri.getRawFragment() != null) {
                throw new AdminException(wanted);
            }
            return uri;
        } catch (URISyntaxException e) {
            throw new AdminException(wanted, e);
        }
    }
}

package io.penstock.claims;

import java.util.Map;

/**
 * A key that may sign users of an account.
 *
 * @param key public key
 * @param scope what its users may do, or null when each user's token says so itself
 */
public record SigningKey(String key, Scope scope) {

    /**
     * A role: users signed by the key get this template and carry no permissions of their own.
     *
     * @param role name of the role
     * @param template permissions and limits, subjects may hold `{{name()}}` and the like
     * @param description for people
     */
    public record Scope(String role, UserLimits template, String description) {}

    private static final String USER_SCOPE = "user_scope";
    /** nats-io/jwt reads a template through floating point, where the largest whole numbers overflow. */
    private static final long LARGEST_LIMIT = 1L << 62;

    public boolean isScoped() {
        return scope != null;
    }

    static SigningKey read(JsonObject json) throws InvalidTokenException {
        if (!json.string("kind").equals(USER_SCOPE)) {
            throw json.wrong("kind", "\"" + USER_SCOPE + "\"");
        }
        Scope scope = new Scope(
                json.string("role"),
                UserLimits.read(json.object("template"), ClaimLimit.UNLIMITED),
                json.string("description"));
        return new SigningKey(json.string("key"), scope);
    }

    Object toJson() {
        if (scope == null) {
            return key;
        }
        JsonFields template = new JsonFields();
        scope.template().write(template);
        // A limit that a template leaves out is unlimited, so 0 must be written.
        template.always("subs", Math.min(scope.template().subscriptions(), LARGEST_LIMIT))
                .always("data", Math.min(scope.template().data(), LARGEST_LIMIT))
                .always("payload", Math.min(scope.template().payload(), LARGEST_LIMIT));
        return Map.of(
                "kind", USER_SCOPE,
                "key", key,
                "role", scope.role(),
                "template", template.toMap(),
                "description", scope.description());
    }
}

package io.penstock.broker.callout;

import io.penstock.broker.Identity;
import io.penstock.claims.Claims;
import io.penstock.claims.GenericClaims;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.claims.ValidationResults;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/**
 * What the answer to one request must look like.
 *
 * @param serverId the audience of the answer
 * @param userKey the subject of the answer and of its user JWT
 * @param box null for a plain request
 */
record Expectation(CalloutService service, Login login, String serverId, String userKey, Box box) {
    private static final String JWT_START = "eyJ";

    /** The user that an answer admits. Who signed the user JWT is left for the caller to check. */
    Identity.Grant read(byte[] answer, Instant now) throws CalloutException {
        if (answer.length == 0) {
            throw new CalloutException(
                    "Auth callout violation: \"no reason supplied\"" + onAccount() + service.xkeyHint());
        }
        String token = new String(answer, StandardCharsets.ISO_8859_1);
        boolean sealed = box != null && !token.startsWith(JWT_START);
        if (sealed) {
            byte[] opened = box.open(answer);
            if (opened == null) {
                throw new CalloutException("Error decrypting auth callout response" + onAccount() + service.xkeyHint());
            }
            token = new String(opened, StandardCharsets.ISO_8859_1);
        }
        try {
            String jwt = userJwt(JwtDecoder.decode(token), sealed, now);
            UserClaims user = user(JwtDecoder.decodeUser(jwt), now);
            UserLimits stated =
                    JwtDecoder.statedLimits(jwt).withPermissions(user.limits().permissions());
            return new Identity.Grant(service.account().name(), null, user, stated, answer.length);
        } catch (InvalidTokenException e) {
            throw new CalloutException("Auth callout response is not valid: " + login.redact(e.getMessage()));
        }
    }

    private String userJwt(Claims claims, boolean sealed, Instant now) throws CalloutException {
        if (!(claims instanceof GenericClaims response) || !claims.type().equals("authorization_response")) {
            throw new CalloutException("Auth callout response is a token of type " + claims.type());
        }
        String jwt = text(response, "jwt");
        String error = text(response, "error");
        if (jwt.isEmpty() == error.isEmpty()) {
            throw new CalloutException("Authorization response had validation errors: "
                    + (jwt.isEmpty() ? "Error or Jwt is required" : "Only Error or Jwt can be set"));
        }
        requireValid(response, now, "Authorization response had validation errors: ");
        if (!response.subject().equals(userKey)) {
            throw new CalloutException("Auth callout violation: auth callout response is not for expected user");
        }
        if (!response.registered().audience().equals(serverId)) {
            throw new CalloutException("Auth callout violation: auth callout response is not for server");
        }
        if (!error.isEmpty()) {
            throw serviceError(error);
        }
        // Only the holder of the xkey can seal an answer.
        if (!sealed && !service.signers().test(response.issuer())) {
            throw new CalloutException("Auth callout signing key is unknown");
        }
        return jwt;
    }

    private UserClaims user(UserClaims user, Instant now) throws CalloutException {
        requireValid(user, now, "Error validating user JWT: ");
        if (!user.subject().equals(userKey)) {
            throw new CalloutException(
                    "Expected authorized user of \"" + userKey + "\" but got \"" + user.subject() + "\"" + onAccount());
        }
        return user;
    }

    private static void requireValid(Claims claims, Instant now, String prefix) throws CalloutException {
        for (ValidationResults.Issue issue : claims.validate(now).issues()) {
            if (issue.blocking() || issue.timeCheck()) {
                throw new CalloutException(prefix + issue.description());
            }
        }
    }

    private static String text(GenericClaims response, String field) throws CalloutException {
        if (response.data().getOrDefault(field, "") instanceof String text) {
            return text;
        }
        throw new CalloutException("Auth callout response is not valid: " + field + " must be a string");
    }

    CalloutException serviceError(String error) {
        return new CalloutException("Auth callout service returned an error: " + login.redact(error));
    }

    private String onAccount() {
        return " on account \"" + service.account().name() + "\"";
    }
}

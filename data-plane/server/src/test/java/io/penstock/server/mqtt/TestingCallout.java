package io.penstock.server.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.penstock.claims.GenericClaims;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Registered;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.server.TestingSites;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** An auth callout service that admits only the MQTT client {@code press} as {@code device} with {@code secret}. */
final class TestingCallout {
    private TestingCallout() {}

    static void serve(Connection nats, NKeyPair issuer, String account) throws Exception {
        nats.createDispatcher(request -> nats.publish(
                        request.getReplyTo(),
                        answer(decode(request.getData()), issuer, account).getBytes(UTF_8)))
                .subscribe("$SYS.REQ.USER.AUTH");
        nats.flush(TestingSites.PATIENCE);
    }

    private static GenericClaims decode(byte[] request) {
        try {
            return (GenericClaims) JwtDecoder.decode(new String(request, UTF_8));
        } catch (InvalidTokenException e) {
            throw new AssertionError(e);
        }
    }

    private static String answer(GenericClaims request, NKeyPair issuer, String account) {
        JsonNode body = new ObjectMapper().valueToTree(request.data());
        boolean known = body.at("/client_info/type").asText().equals("mqtt")
                && body.at("/client_info/mqtt_id").asText().equals("press")
                && body.at("/connect_opts/user").asText().equals("device")
                && body.at("/connect_opts/pass").asText().equals("secret");
        String key = body.path("user_nkey").asText();
        long now = Instant.now().getEpochSecond();
        UserClaims user = new UserClaims(addressed(account, key), 2, List.of(), UserLimits.UNLIMITED, "", Map.of());
        Map<String, Object> fields =
                known ? Map.of("jwt", JwtEncoder.encode(user, issuer, now)) : Map.of("error", "unknown");
        return JwtEncoder.encode(
                new GenericClaims(addressed(request.issuer(), key), 2, List.of(), "authorization_response", fields),
                issuer,
                now);
    }

    private static Registered addressed(String audience, String userKey) {
        return new Registered(audience, 0, "", 0, "", "device", 0, userKey);
    }
}

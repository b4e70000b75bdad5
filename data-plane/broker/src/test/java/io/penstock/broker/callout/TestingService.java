package io.penstock.broker.callout;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.GenericClaims;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Registered;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.protocol.Subjects;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;

/** A callout service whose every answer a test writes. */
final class TestingService implements AutoCloseable {
    static final String VIOLATION = "-ERR 'Authorization Violation'";
    static final String UNAVAILABLE = "-ERR 'Auth Callout Unavailable'";
    static final ObjectMapper JSON = new ObjectMapper();
    static final CurveKey XKEY = new CurveKey("0123456789abcdef0123456789abcdef".getBytes(StandardCharsets.US_ASCII));

    final TestingWire wire;

    TestingService(TestingWire wire) throws IOException {
        this(wire, true);
    }

    /** @param hearsRefusals false in a managed account, where that subject is closed */
    TestingService(TestingWire wire, boolean hearsRefusals) throws IOException {
        this.wire = wire;
        wire.send("SUB $SYS.REQ.USER.AUTH 1");
        if (hearsRefusals) {
            wire.send("SUB $SYS.ACCOUNT.CLIENT.AUTH.ERR 2");
        }
        wire.flush();
    }

    /** @param box null when it came unsealed */
    record Request(GenericClaims claims, JsonNode body, String reply, Box box) {
        String userKey() {
            return body.path("user_nkey").asText();
        }

        Registered user(String name, String audience, long expires) {
            return new Registered(audience, expires, "", 0, "", name, 0, userKey());
        }

        String admit(NKeyPair signer, String account) {
            return admit(signer, signer, user("bob", account, 0), UserLimits.UNLIMITED, "");
        }

        String admit(NKeyPair responder, NKeyPair signer, Registered user, UserLimits limits, String issuerAccount) {
            String jwt =
                    TestingOperator.encode(new UserClaims(user, 2, List.of(), limits, issuerAccount, Map.of()), signer);
            return response(responder, Map.of("jwt", jwt));
        }

        String response(NKeyPair responder, Map<String, Object> fields) {
            Registered registered = user("", claims.issuer(), 0);
            return TestingOperator.encode(
                    new GenericClaims(registered, 2, List.of(), "authorization_response", fields), responder);
        }

        String sealed(String answer) {
            return text(box.seal(answer.getBytes(StandardCharsets.ISO_8859_1), new SecureRandom()));
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    Request next() throws Exception {
        TestingWire.Message message = wire.message();
        assertThat(message.subject()).as(message.payload()).isEqualTo("$SYS.REQ.USER.AUTH");
        assertThat(message.reply()).startsWith("$SYS._INBOX.");
        String token = message.payload();
        Box box = null;
        if (!message.headers().isEmpty()) {
            box = XKEY.boxWith(
                    message.headers().split("Nats-Server-Xkey: ", -1)[1].strip());
            token = text(box.open(token.getBytes(StandardCharsets.ISO_8859_1)));
        }
        GenericClaims claims = (GenericClaims) JwtDecoder.decode(token);
        return new Request(claims, JSON.valueToTree(claims.data()), message.reply(), box);
    }

    /** @param answer a body, or a header block to send without one */
    void answer(Request request, String answer) throws IOException {
        if (answer.startsWith("NATS/1.0")) {
            wire.send("HPUB " + request.reply() + " " + answer.length() + " " + answer.length() + "\r\n" + answer);
        } else {
            wire.publish(request.reply(), "", answer);
        }
    }

    /** Expects that the client is refused, and gives the event that the service's account gets. */
    JsonNode refused(TestingWire client) throws IOException {
        try (client) {
            assertThat(client.next()).isEqualTo(VIOLATION);
            assertThat(client.isClosed()).isTrue();
        }
        TestingWire.Message event = wire.message();
        assertThat(event.subject()).isEqualTo("$SYS.ACCOUNT.CLIENT.AUTH.ERR");
        return JSON.readTree(event.payload());
    }

    static JsonNode whoIs(TestingWire client) throws IOException {
        return JSON.readTree(
                        Subjects.toUtf8(client.request("$SYS.REQ.USER.INFO", "").payload()))
                .path("data");
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}

package io.penstock.broker.auth;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.claims.NKeyPair;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Signs JSON as it stands, for tokens that our own encoder would not write. Single quotes stand for double ones. */
final class RawTokens {
    static final String NO_USER_LIMITS = "'subs':-1,'data':-1,'payload':-1";
    static final String NO_ACCOUNT_LIMITS =
            NO_USER_LIMITS + ",'imports':-1,'exports':-1,'wildcards':true,'conn':-1,'leaf':-1";

    private static final ObjectMapper JSON = new ObjectMapper();

    private RawTokens() {}

    /**
     * A token of version 2.
     *
     * @param outer fields beside the body
     * @param body fields of the body; of a field that is named twice the last value counts
     */
    static String current(String type, NKeyPair subject, NKeyPair signer, String outer, String body) {
        ObjectNode payload = payload(subject, signer, outer);
        payload.set("nats", object(body).put("type", type).put("version", 2));
        String signed = part("{\"typ\":\"JWT\",\"alg\":\"ed25519-nkey\"}") + "." + part(payload.toString());
        return signed + "." + TestingOperator.signature(signer, signed);
    }

    /** A token of version 1, which has its type beside the body and a signature of the payload alone. */
    static String old(String type, NKeyPair subject, NKeyPair signer, String outer, String body) {
        ObjectNode payload = payload(subject, signer, outer).put("type", type);
        payload.set("nats", object(body));
        String signed = part(payload.toString());
        return part("{\"typ\":\"jwt\",\"alg\":\"ed25519\"}") + "." + signed + "."
                + TestingOperator.signature(signer, signed);
    }

    private static ObjectNode payload(NKeyPair subject, NKeyPair signer, String outer) {
        return object(outer)
                .put("iat", TestingOperator.now() - 10)
                .put("iss", signer.publicKey())
                .put("sub", subject.publicKey())
                .put("name", "w1");
    }

    private static ObjectNode object(String fields) {
        try {
            return (ObjectNode) JSON.readTree("{" + fields.replace('\'', '"') + "}");
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String part(String json) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(StandardCharsets.UTF_8));
    }
}

package io.penstock.broker.callout;

import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.NKeySigner;
import io.penstock.claims.NKeys;
import java.security.SecureRandom;

/** This node's keys for callouts. They are made when first needed, because that would lengthen every start. */
final class CalloutKeys {
    private NKeySigner signer;
    private CurveKey curve;
    private SecureRandom random;

    /** @param signer the key of the server's id, or null when the id has none */
    CalloutKeys(NKeySigner signer) {
        this.signer = signer;
    }

    synchronized NKeySigner signer() {
        if (signer == null) {
            signer = NKeyPair.generate(KeyType.SERVER, random());
        }
        return signer;
    }

    synchronized CurveKey curve() {
        if (curve == null) {
            curve = new CurveKey(randomKey());
        }
        return curve;
    }

    synchronized SecureRandom random() {
        if (random == null) {
            random = new SecureRandom();
        }
        return random;
    }

    /** The key that an answer must name. It only prevents replays, so nobody needs its private half. */
    String newUserKey() {
        return NKeys.encodePublicKey(KeyType.USER, randomKey());
    }

    private byte[] randomKey() {
        byte[] raw = new byte[NKeys.RAW_LENGTH];
        random().nextBytes(raw);
        return raw;
    }
}

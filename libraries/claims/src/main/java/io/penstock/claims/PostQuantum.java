package io.penstock.claims;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Pattern;

/** Recognises the ML-DSA and X-Wing keys of nats-server, so that a refusal can name them. Nothing is verified. */
public final class PostQuantum {
    /** The cause of every such refusal. */
    public static final String REFUSAL =
            "post-quantum keys (ML-DSA, X-Wing) are not supported; use an Ed25519 or X25519 key";

    /** The second letter of a classical public key, and the third of its seed, is one of A to D. */
    private static final Pattern KEY = Pattern.compile("S?[OAUNCX]PQ[235W][A-Z2-7]{52,}+");

    private static final Pattern PARTY = Pattern.compile("\"(?:iss|sub|issuer_account)\"\\s*+:\\s*+\"[OAU]PQ[235]");

    private PostQuantum() {}

    /** Whether the text is such a public key, its short id or its seed. False for null. */
    public static boolean isKey(String text) {
        return text != null && KEY.matcher(text).matches();
    }

    /** Whether such a key is the issuer, the subject or the account of a JWT. False for null and for any other text. */
    public static boolean isJwt(String text) {
        String[] parts = text == null ? new String[0] : text.split("\\.", 3);
        try {
            return parts.length == 3
                    && PARTY.matcher(new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.ISO_8859_1))
                            .find();
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /** What to append to the complaint about a text that is no valid key; empty unless it is a post-quantum one. */
    public static String hint(String text) {
        return isKey(text) ? ": " + REFUSAL : "";
    }
}

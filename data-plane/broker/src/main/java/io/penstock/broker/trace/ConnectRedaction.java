package io.penstock.broker.trace;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.penstock.claims.IssuedPassword;
import java.io.IOException;
import java.util.Locale;
import java.util.Set;

/** The text of a CONNECT with its secrets blotted out. */
public final class ConnectRedaction {
    /** A JWT may be all that its bearer needs, so it counts as one. */
    private static final Set<String> SECRETS = Set.of("pass", "auth_token", "sig", "nkey", "jwt", "proxy_sig");

    private static final String BLOT = "\"[REDACTED]\"";

    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(16).build())
            .build();

    private ConnectRedaction() {}

    /** Appends the text; from where it cannot be read, nothing of it is shown. */
    public static void append(StringBuilder out, byte[] bytes, int offset, int length) {
        int shown = offset;
        int end = offset + length;
        try (JsonParser json = JSON.createParser(bytes, offset, length)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("no object");
            }
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                boolean secretField = SECRETS.contains(json.currentName().toLowerCase(Locale.ROOT));
                json.nextToken();
                boolean secret = secretField || IssuedPassword.occursIn(json.getText());
                int from = offset + (int) json.currentTokenLocation().getByteOffset();
                if (secret) {
                    LogText.appendPlain(out, bytes, shown, from);
                    out.append(BLOT);
                }
                json.skipChildren();
                json.finishToken();
                int to = offset + (int) json.currentLocation().getByteOffset();
                if (!secret) {
                    LogText.appendPlain(out, bytes, shown, to);
                }
                shown = to;
            }
            LogText.appendPlain(out, bytes, shown, end);
        } catch (IOException e) {
            out.append(BLOT);
        }
    }
}

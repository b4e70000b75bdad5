package io.penstock.accountservice.custody;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A wrapping key that never leaves Vault or OpenBao. A wrapped key is Vault's ciphertext, {@code vault:v1:…}. */
final class TransitWrappingKey implements WrappingKey {
    private static final Pattern CIPHERTEXT = Pattern.compile("vault:(v\\d+):\\S+");

    private final TransitClient client;
    private final String mount;
    private final String key;

    TransitWrappingKey(TransitClient client, String mount, String key) {
        this.client = client;
        this.mount = mount.strip().replaceAll("^/+|/+$", "");
        this.key = key.strip();
        if (!this.mount.matches("[\\w./-]+") || !this.key.matches("[\\w.-]+")) {
            throw new IllegalArgumentException(
                    "penstock.keystore.transit.mount and .key may have only letters, digits, '.', '_' and '-'");
        }
    }

    @Override
    public String id() {
        return "transit:" + mount + "/" + key;
    }

    @Override
    public byte[] wrap(String context, byte[] dataKey) {
        return call("encrypt", context, "plaintext", Base64.getEncoder().encodeToString(dataKey), "ciphertext")
                .getBytes(US_ASCII);
    }

    @Override
    public byte[] unwrap(String context, byte[] wrapped) {
        return Base64.getDecoder()
                .decode(call("decrypt", context, "ciphertext", new String(wrapped, US_ASCII), "plaintext"));
    }

    @Override
    public Optional<String> versionOf(String context, byte[] wrapped) {
        Matcher ciphertext = CIPHERTEXT.matcher(new String(wrapped, US_ASCII));
        return ciphertext.matches() ? Optional.of(id() + ":" + ciphertext.group(1)) : Optional.empty();
    }

    private String call(String operation, String context, String field, String value, String result) {
        String associated = Base64.getEncoder().encodeToString(context.getBytes(UTF_8));
        JsonNode answer = client.post(
                        mount + "/" + operation + "/" + key, Map.of(field, value, "associated_data", associated))
                .at("/data/" + result);
        if (!answer.isTextual()) {
            throw new VaultAwayException("the answer to " + operation + " is not that of a transit engine", null);
        }
        return answer.asText();
    }
}

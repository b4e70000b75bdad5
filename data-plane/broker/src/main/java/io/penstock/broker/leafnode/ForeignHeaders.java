package io.penstock.broker.leafnode;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.leaf.LeafJson;
import io.penstock.broker.sharing.HeaderBlock;
import io.penstock.broker.transport.Content;
import io.penstock.broker.transport.Slice;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.stream.Stream;

/** Keeps another server from naming an account that is not its own in {@code Nats-Request-Info}. */
final class ForeignHeaders {
    private static final String NAME = "Nats-Request-Info";
    private static final byte[] LOWER_NAME = NAME.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII);

    /** The bit by which the cases of an ASCII letter differ. A hyphen has it set. */
    private static final int CASE_BIT = 0x20;

    private ForeignHeaders() {}

    /**
     * Makes the header, if there is one, name this account and no other.
     *
     * @param account empty if the message may be another account's request that this side had sent over the link
     */
    static void confine(Content content, String account) {
        if (!mayHold(content.headers())) {
            return;
        }
        byte[] headers = content.headers().toArray();
        String said = HeaderBlock.first(headers, NAME);
        if (said == null) {
            if (HeaderBlock.mayHave(headers, NAME)) {
                content.setHeaders(HeaderBlock.with(headers, NAME, null));
            }
            return;
        }
        ObjectNode info;
        try {
            byte[] json = said.getBytes(StandardCharsets.ISO_8859_1);
            info = LeafJson.read(json, 0, json.length);
        } catch (IOException _) {
            info = LeafJson.object();
        }
        // Go reads the names of fields without regard to case.
        info.properties().removeIf(field -> Stream.of("acc", "svc", "pub").anyMatch(field.getKey()::equalsIgnoreCase));
        content.setHeaders(
                HeaderBlock.with(headers, NAME, info.put("acc", account).toString()));
    }

    private static boolean mayHold(Slice headers) {
        for (int i = 0; i + LOWER_NAME.length < headers.length(); i++) {
            if (isNameAt(headers, i + 1)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isNameAt(Slice headers, int at) {
        for (int i = 0; i < LOWER_NAME.length; i++) {
            if ((headers.at(at + i) | CASE_BIT) != LOWER_NAME[i]) {
                return false;
            }
        }
        return true;
    }
}

package io.penstock.jetstream.mqtt.retained;

import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.RetainedPage;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import java.util.ArrayList;
import java.util.List;

/** Encodes the requests about retained messages and their replies. Pure. */
final class RetainedWire {
    /** Followed by the body of a publish record. The reply is empty, or an error. */
    static final int STORE = 1;
    /** Followed by a subject. The reply is empty, or an error. */
    static final int DELETE = 2;
    /** Followed by a pattern and a cursor. The reply is a page, or empty if the store cannot be read. */
    static final int READ = 3;

    /**
     * These follow the cursor of a READ, with the number of a delay. A beginning may add the size of a message for the
     * READ's subject, and then gets an error if there is no room for it.
     */
    static final int BEGIN_DELAY = 1;

    static final int END_DELAY = 2;

    static final String TTL_HEADER = "Nats-TTL";

    private RetainedWire() {}

    static byte[] outcome(ApiError error) {
        return error == null
                ? new byte[0]
                : new ByteWriter(64)
                        .varint(error.code())
                        .varint(error.errCode())
                        .text(error.description())
                        .toBytes();
    }

    static ApiError readOutcome(ByteReader in) {
        return in.hasMore() ? new ApiError((int) in.varint(), (int) in.varint(), in.text()) : null;
    }

    static ByteWriter cursor(ByteWriter out, RetainedPage.Cursor cursor) {
        return out.varint(cursor.after()).varint(cursor.upTo());
    }

    static RetainedPage.Cursor readCursor(ByteReader in) {
        return new RetainedPage.Cursor(in.varint(), in.varint());
    }

    static byte[] page(RetainedPage page) {
        ByteWriter out = new ByteWriter(256).bool(page.next() != null);
        if (page.next() != null) {
            cursor(out, page.next());
        }
        page.messages()
                .forEach(message ->
                        out.latin(message.subject()).block(message.headers()).block(message.payload()));
        return out.toBytes();
    }

    static RetainedPage readPage(ByteReader in) {
        RetainedPage.Cursor next = in.bool() ? readCursor(in) : null;
        List<MqttMessage> messages = new ArrayList<>();
        while (in.hasMore()) {
            messages.add(new MqttMessage(in.latin(), in.block(), in.block()));
        }
        return new RetainedPage(messages, next);
    }
}

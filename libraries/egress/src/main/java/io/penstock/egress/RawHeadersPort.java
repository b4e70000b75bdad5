package io.penstock.egress;

import io.nats.client.impl.SocketDataPortWithWriteTimeout;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** The client library's socket, read through {@link RawHeaders}. The library creates it by name. */
public final class RawHeadersPort extends SocketDataPortWithWriteTimeout {
    private final RawHeaders headers = new RawHeaders();
    private ByteArrayInputStream rewritten = new ByteArrayInputStream(new byte[0]);

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        while (rewritten.available() == 0) {
            byte[] received = offset == 0 ? into : new byte[length];
            int count = super.read(received, 0, length);
            if (count <= 0) {
                return count;
            }
            ByteArrayOutputStream out = new ByteArrayOutputStream(count + count / 8);
            headers.rewrite(received, count, out);
            rewritten = new ByteArrayInputStream(out.toByteArray());
        }
        return rewritten.read(into, offset, length);
    }
}

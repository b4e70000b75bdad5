package io.penstock.broker.mqtt;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.transport.InputHandler;
import java.util.Arrays;

/** The end of an MQTT client's pipeline. Cuts the input into packets, and checks each length before buffering it. */
public final class MqttInput extends InputHandler {
    private static final int MAX_FIXED_HEADER_BYTES = 5;

    private final MqttConnection connection;
    private final byte[] fixedHeader = new byte[MAX_FIXED_HEADER_BYTES];
    private boolean stopped;

    /** Holds the first {@link #filled} bytes of an incomplete packet, and grows only as they arrive. */
    private byte[] partial = fixedHeader;

    private int filled;

    /** The incomplete packet's size; 0 until its fixed header is complete. */
    private int announced;

    public MqttInput(MqttConnection connection) {
        super(connection);
        this.connection = connection;
    }

    @Override
    protected int parse(byte[] bytes, int from, int to) {
        int at = from;
        try {
            while (at < to && !stopped && !connection.isClosing()) {
                at = filled == 0 ? begin(bytes, at, to) : complete(bytes, at, to);
            }
            return at;
        } catch (PacketException e) {
            connection.fail(e.refusal());
            return to;
        }
    }

    private int begin(byte[] bytes, int start, int to) {
        int body = VariableInteger.end(bytes, start + 1, to);
        if (body > 0) {
            int end = start + checkedSize(bytes, start, body);
            if (end <= to) {
                connection.receive(bytes, start, body, end);
                return end;
            }
        }
        return complete(bytes, start, to);
    }

    private int complete(byte[] bytes, int at, int to) {
        int count = announced == 0 ? 1 : Math.min(announced - filled, to - at);
        if (filled + count > partial.length) {
            partial = Arrays.copyOf(partial, (int) Math.min(announced, 4L * (filled + count)));
        }
        System.arraycopy(bytes, at, partial, filled, count);
        filled += count;
        int body = VariableInteger.end(partial, 1, filled);
        if (announced == 0 && body > 0) {
            announced = checkedSize(partial, 0, body);
        }
        if (filled == announced) {
            byte[] packet = partial;
            int end = filled;
            reset();
            connection.receive(packet, 0, body, end);
        }
        return at + count;
    }

    private int checkedSize(byte[] bytes, int start, int body) {
        int size = body - start + VariableInteger.read(bytes, start + 1, body);
        connection.checkHeader(bytes[start], size);
        return size;
    }

    private void reset() {
        partial = fixedHeader;
        filled = 0;
        announced = 0;
    }

    @Override
    protected void setStopped(boolean stop) {
        stopped = stop;
    }

    @Override
    protected void trim() {
        if (connection.isClosing()) {
            reset();
        }
        connection.trim();
    }

    @Override
    protected long partialBytes() {
        return partial.length + connection.heldBytes();
    }

    @Override
    protected long announcedBytes() {
        return Math.max(announced, partial.length) + connection.heldBytes();
    }

    /** A client may close its socket right after a publish that still waits for storage. */
    @Override
    public void afterInput(Runnable task) {
        super.afterInput(() -> connection.afterPublishes(task));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslCloseCompletionEvent closed && closed.isSuccess()) {
            afterInput(() -> connection.close(ClosedReason.CLIENT_CLOSED));
        }
        super.userEventTriggered(context, event);
    }

    @Override
    protected void report(Throwable cause) {
        connection.log("connection failed: {}", cause.toString());
    }
}

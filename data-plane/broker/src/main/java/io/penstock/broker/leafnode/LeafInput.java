package io.penstock.broker.leafnode;

import io.penstock.broker.route.RouteParser;
import io.penstock.broker.transport.InputHandler;

/** The end of a leaf link's pipeline. */
final class LeafInput extends InputHandler {
    private final LeafConnection link;
    private final RouteParser parser;

    LeafInput(LeafConnection link) {
        super(link);
        this.link = link;
        this.parser = link.session.parser;
    }

    @Override
    protected int parse(byte[] bytes, int from, int to) {
        link.watch.received(to - from);
        return parser.parse(bytes, from, to);
    }

    @Override
    protected void setStopped(boolean stopped) {
        if (stopped || link.isClosing()) {
            parser.stop();
        } else {
            parser.resume();
        }
    }

    @Override
    protected void trim() {
        parser.trim();
    }

    /** The parser copies every message that its window cuts. */
    @Override
    protected int window() {
        return 16 * WINDOW;
    }

    @Override
    protected long partialBytes() {
        return link.session.heldBytes();
    }

    /** Hands the input that waits to a decoder that was put before this handler meanwhile. */
    void decodeDeferred(S2Decoder decoder) {
        decoder.prepend(takeDeferred());
    }

    @Override
    protected void report(Throwable cause) {
        link.log("the leaf link failed: {}", cause.toString());
    }
}

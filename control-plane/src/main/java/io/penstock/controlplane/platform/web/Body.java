package io.penstock.controlplane.platform.web;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** A request body that is parsed on demand, so that the resource decides which refusal comes first. */
public final class Body<T> {
    private final Bodies bodies;
    private final byte[] bytes;
    private final Class<T> type;

    Body(Bodies bodies, byte[] bytes, Class<T> type) {
        this.bodies = bodies;
        this.bytes = bytes;
        this.type = type;
    }

    /** Parses and validates the body. */
    public T read() {
        return bodies.read(bytes, type);
    }

    /** The unchecked fields. A merge patch uses them to tell null from absent. */
    public ObjectNode object() {
        return bodies.object(bytes);
    }

    /** Refuses anything but no body or an empty object. */
    public void requireEmpty() {
        bodies.nothing(bytes);
    }

    /** The body as it arrived, to which an idempotency key is bound. */
    public byte[] bytes() {
        return bytes;
    }
}

package io.penstock.jetstream.stream.usage;

/** A write that waits until its stream has passed earlier messages on. */
public interface PacedWrite {
    void decided(boolean admitted);
}

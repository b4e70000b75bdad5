package io.penstock.jetstream.sourcing;

import io.penstock.jetstream.stream.StreamFeature;

/** A feature that brings a mirror's messages in place of its link. */
public interface MirrorFeed extends StreamFeature {
    Progress progress();

    /** Whether the mirror is only moments behind, however many messages that is. */
    boolean keepsUp();
}

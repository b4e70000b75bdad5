package io.penstock.jetstream.failover;

import io.penstock.jetstream.failover.wire.CutAnswer;
import io.penstock.protocol.binary.ByteReader;

/** Recognises an origin's offers of cuts among the replies on a link. */
public final class TestingOffers {
    private TestingOffers() {}

    /** The id of the cut that a reply offers of the stream with this identity; 0 for another reply. */
    public static long idIn(byte[] reply, String origin) {
        try {
            ByteReader in = new ByteReader(reply);
            return in.u8() == 0
                            && in.text().isEmpty()
                            && CutAnswer.read(new ByteReader(in.block())) instanceof CutAnswer.Offer offer
                            && offer.origin().identity().equals(origin)
                    ? offer.id()
                    : 0;
        } catch (IndexOutOfBoundsException | IllegalStateException e) {
            return 0;
        }
    }
}

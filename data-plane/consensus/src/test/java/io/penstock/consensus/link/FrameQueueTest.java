package io.penstock.consensus.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameQueueTest {
    private final Random random = new Random(1);

    @Test
    void framesOfAnySizeArriveWholeAndInOrderHoweverTheBytesAreCut() {
        int batch = FrameQueue.BATCH_BYTES;
        FrameQueue queue = new FrameQueue();
        List<byte[]> sent = new ArrayList<>();
        long frameBytes = 0;
        for (int length : new int[] {0, 1, batch + 1, 5, batch, 2 * batch, 3 * batch - 1, 70_000}) {
            byte[] payload = new byte[length];
            random.nextBytes(payload);
            int split = random.nextInt(length + 1);
            LinkFrame frame = new LinkFrame(
                    LinkFrame.Kind.REQUEST,
                    sent.size(),
                    "c",
                    Arrays.copyOf(payload, split),
                    ByteBuffer.wrap(payload, split, length - split).asReadOnlyBuffer());
            queue.add(frame, false);
            sent.add(payload);
            frameBytes += frame.size();
        }
        ByteBuf wire = Unpooled.buffer();
        for (FrameQueue.Batch next; (next = queue.take(ByteBufAllocator.DEFAULT)) != null; ) {
            wire.writeBytes(next.bytes());
            next.bytes().release();
            frameBytes -= next.frameBytes();
        }

        List<LinkFrame> received = read(wire);

        assertThat(frameBytes).isZero();
        assertThat(received).hasSameSizeAs(sent);
        for (int i = 0; i < sent.size(); i++) {
            assertThat(received.get(i).id()).isEqualTo(i);
            assertThat(received.get(i).kind()).isEqualTo(LinkFrame.Kind.REQUEST);
            assertThat(received.get(i).channel()).isEqualTo("c");
            assertThat(Arrays.mismatch(received.get(i).payload(), sent.get(i))).isEqualTo(-1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 8, 20, 30, 100, FrameQueue.BATCH_BYTES + 1000})
    void aChangedByteInAFragmentedFrameIsNoticed(int position) {
        LinkFrame frame = new LinkFrame(LinkFrame.Kind.NOTICE, 0, "c", new byte[2 * FrameQueue.BATCH_BYTES]);
        ByteBuf wire = Unpooled.buffer();
        frame.encodeFragment(wire, 0, FrameQueue.BATCH_BYTES);
        frame.encodeFragment(wire, FrameQueue.BATCH_BYTES, FrameQueue.BATCH_BYTES);
        wire.setByte(position, wire.getByte(position) ^ 1);

        assertThatThrownBy(() -> read(wire)).isInstanceOf(CorruptedFrameException.class);
    }

    private List<LinkFrame> read(ByteBuf wire) {
        FrameReader reader = new FrameReader();
        ByteBuf arrived = Unpooled.buffer();
        List<LinkFrame> frames = new ArrayList<>();
        while (wire.isReadable()) {
            arrived.writeBytes(wire, Math.min(wire.readableBytes(), 1 + random.nextInt(40)));
            for (LinkFrame frame; (frame = reader.read(arrived, LinkFrame.MAX_LENGTH)) != null; ) {
                frames.add(frame);
            }
            arrived.discardReadBytes();
        }
        return frames;
    }
}

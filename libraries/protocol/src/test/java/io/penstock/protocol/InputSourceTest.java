package io.penstock.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class InputSourceTest {

    /** Feeds reads to a parser in windows, as a connection does, and keeps the messages that come out. */
    private static final class TestingInput implements InputSource, ProtocolSink {
        private final ProtocolParser parser = new ProtocolParser(this, 4096, -1);
        private final List<String> messages = new ArrayList<>();
        private final boolean keeps;
        private byte[] read;
        private byte[] array;
        private long copied;

        TestingInput(boolean keeps) {
            this.keeps = keeps;
            parser.setSource(this);
            parser.setHeadersAllowed(true);
        }

        void feed(byte[] bytes, int window) {
            read = bytes;
            array = new byte[bytes.length];
            for (int position = 0; position < bytes.length; ) {
                int to = Math.min(bytes.length, position + window);
                load(position, to);
                position = parser.parse(array, position, to);
            }
        }

        @Override
        public int limit(byte[] parsed) {
            return parsed == array ? read.length : 0;
        }

        @Override
        public void load(int from, int to) {
            copy(from, array, from, to - from);
        }

        @Override
        public void copy(int from, byte[] target, int at, int length) {
            System.arraycopy(read, from, target, at, length);
            copied += length;
        }

        @Override
        public void onPublish(ProtocolParser message, byte[] parsed) {
            byte[] bytes = keeps ? message.keepMessage(parsed) : parsed;
            int payload = message.contentOffset() + message.headerLength();
            messages.add(text(bytes, message.subjectOffset(), message.subjectLength())
                    + text(bytes, message.contentOffset(), message.headerLength())
                    + text(
                            message.isPayloadInSource() ? read : bytes,
                            payload,
                            message.contentLength() - message.headerLength()));
        }

        private static String text(byte[] bytes, int offset, int length) {
            return new String(bytes, offset, length, StandardCharsets.ISO_8859_1);
        }

        @Override
        public void onFailure(ParseFailure failure) {
            messages.add(failure.name());
        }

        @Override
        public void onImplicitConnect() {}

        @Override
        public void onConnect(byte[] bytes, int offset, int length) {}

        @Override
        public void onPing() {
            messages.add("PING");
        }

        @Override
        public void onPong() {}

        @Override
        public void onSubscribe(
                byte[] bytes, int subject, int subjectLength, int queue, int queueLength, int sid, int sidLength) {}

        @Override
        public void onUnsubscribe(byte[] bytes, int sidOffset, int sidLength, int max) {}
    }

    private static byte[] bytes(CharSequence text) {
        return text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    @Test
    void messagesAreTheSameWhereverReadsAndWindowsEnd() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            StringBuilder wire = new StringBuilder();
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                String headers = "h".repeat(random.nextInt(3) * 70);
                String content = headers + (i + ",").repeat(random.nextBoolean() ? 3 : 2000 + random.nextInt(100));
                wire.append(headers.isEmpty() ? "PUB s" + i : "HPUB s" + i + " " + headers.length());
                wire.append(' ')
                        .append(content.length())
                        .append("\r\n")
                        .append(content)
                        .append("\r\nPING\r\n");
                expected.addAll(List.of("s" + i + content, "PING"));
            }
            byte[] all = bytes(wire);
            TestingInput input = new TestingInput(seed % 2 == 0);
            for (int at = 0; at < all.length; ) {
                int end = Math.min(all.length, at + 1 + random.nextInt(seed % 3 == 0 ? 9 : 20_000));
                input.feed(Arrays.copyOfRange(all, at, end), 1 + random.nextInt(200));
                at = end;
            }
            assertThat(input.messages).as("seed %d", seed).isEqualTo(expected);
        }
    }

    @Test
    void largePayloadsAreNotCopied() {
        TestingInput input = new TestingInput(false);
        input.feed(bytes(("PUB a 16384\r\n" + "x".repeat(16_384) + "\r\n").repeat(10)), 100);
        assertThat(input.messages).hasSize(10);
        assertThat(input.copied).isEqualTo(10 * 102);
    }

    @Test
    void aLargePayloadWithoutItsLineEndFails() {
        TestingInput input = new TestingInput(false);
        input.feed(bytes("PUB a 5000\r\n" + "x".repeat(5002)), 100);
        assertThat(input.messages).containsExactly("UNKNOWN_OPERATION");
    }
}

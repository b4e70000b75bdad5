package io.penstock.chaos.fault;

import java.util.Arrays;
import java.util.Random;

/** How a file is damaged. */
enum Harm {
    /** One bit is another. */
    FLIPPED_BIT,
    /** The last 37 bytes are missing. */
    TORN_TAIL,
    /** A block is full of zeros. */
    ZEROED_BLOCK,
    /** It is as it was some seconds before. */
    STALE_FILE,
    /** Nothing is left. */
    EMPTY;

    private static final int BLOCK = 4096;
    private static final int TAIL = 37;

    /**
     * What is left of a file; it may be all of it, as when a block was zeros before.
     *
     * @param older the file some seconds before, null when it was not there
     */
    byte[] apply(byte[] file, byte[] older, Random random) {
        byte[] bytes = file.clone();
        int length = written(file);
        return switch (this) {
            case FLIPPED_BIT -> {
                bytes[random.nextInt(length)] ^= (byte) (1 << random.nextInt(8));
                yield bytes;
            }
            case TORN_TAIL -> Arrays.copyOf(bytes, Math.max(0, length - TAIL));
            case ZEROED_BLOCK -> {
                int at = random.nextInt(Math.max(1, length - BLOCK));
                Arrays.fill(bytes, at, Math.min(length, at + BLOCK), (byte) 0);
                yield bytes;
            }
            case STALE_FILE -> older == null ? bytes : older;
            case EMPTY -> new byte[0];
        };
    }

    /** Up to where a file has something: to damage zeros that a journal prepared behind its frames shows nothing. */
    private static int written(byte[] file) {
        int end = file.length;
        while (end > 0 && file[end - 1] == 0) {
            end--;
        }
        return end == 0 ? file.length : end;
    }
}

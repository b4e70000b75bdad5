package io.penstock.storage.subject;

/** A 64-bit hash of a subject. The filters in run files depend on it, so a change needs a new {@link RunList} version. */
final class SubjectHash {
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    private SubjectHash() {}

    static long of(String name, long seed) {
        long hash = seed + name.length();
        int at = 0;
        for (; at + Long.BYTES <= name.length(); at += Long.BYTES) {
            hash = mix(hash ^ (fourAt(name, at) << 32 | fourAt(name, at + 4)));
        }
        long word = 0;
        for (; at < name.length(); at++) {
            word = word << 8 | name.charAt(at);
        }
        return mix(mix(hash ^ word));
    }

    private static long fourAt(String name, int at) {
        return (long) name.charAt(at) << 24
                | name.charAt(at + 1) << 16
                | name.charAt(at + 2) << 8
                | name.charAt(at + 3);
    }

    /** Folds the 128-bit product. */
    private static long mix(long value) {
        return (value * MULTIPLIER) ^ Math.unsignedMultiplyHigh(value, MULTIPLIER);
    }
}

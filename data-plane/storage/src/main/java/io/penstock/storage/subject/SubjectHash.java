package io.penstock.storage.subject;

/** A 64-bit hash of a subject. The filters in run files depend on it, so a change needs a new {@link RunList} version. */
final class SubjectHash {
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    private SubjectHash() {}

    static long of(String name, long seed) {
        long hash = seed + name.length();
        long word = 0;
        for (int i = 0; i < name.length(); i++) {
            word = word << 8 | name.charAt(i);
            if ((i & 7) == 7) {
                hash = mix(hash ^ word);
                word = 0;
            }
        }
        return mix(mix(hash ^ word));
    }

    /** Folds the 128-bit product. */
    private static long mix(long value) {
        return (value * MULTIPLIER) ^ Math.unsignedMultiplyHigh(value, MULTIPLIER);
    }
}

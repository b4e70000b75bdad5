package io.penstock.schema;

import java.util.SplittableRandom;

/** Seeded choices for generating schemas. With the same seed, {@link #edited} makes nearly the same choices. */
final class Choices {
    /** Raise it with -Dpenstock.schema.seeds for a longer search. */
    static final int SEEDS = Integer.getInteger("penstock.schema.seeds", 500);

    private final SplittableRandom random;
    private final SplittableRandom edits;

    private Choices(long seed, SplittableRandom edits) {
        this.random = new SplittableRandom(seed);
        this.edits = edits;
    }

    static Choices of(long seed) {
        return new Choices(seed, null);
    }

    static Choices edited(long seed) {
        return new Choices(seed, new SplittableRandom(~seed));
    }

    /** Returns choices for a subtree, so that an edit inside it leaves its siblings alone. */
    Choices fork() {
        return new Choices(random.nextLong(), edits);
    }

    int below(int bound) {
        int choice = random.nextInt(bound);
        return edits != null && edits.nextInt(8) == 0 ? edits.nextInt(bound) : choice;
    }

    String among(String... options) {
        return options[below(options.length)];
    }
}

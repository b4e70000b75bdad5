package io.penstock.jetstream.config;

/** How many entries each list of a JetStream request may have. */
public enum ListBound {
    FILTER_SUBJECTS(10_000, "filter subjects"),
    MULTI_LAST(10_000, "subjects"),
    SUBJECTS(4_096, "subjects"),
    BACKOFF(1_000, "backoff values"),
    PRIORITY_GROUPS(256, "priority groups"),
    METADATA(1_024, "metadata keys"),
    TAGS(256, "placement tags"),
    TRANSFORMS(256, "subject transforms");

    private final int most;
    private final String noun;

    ListBound(int most, String noun) {
        this.most = most;
        this.noun = noun;
    }

    public int most() {
        return most;
    }

    String noun() {
        return noun;
    }
}

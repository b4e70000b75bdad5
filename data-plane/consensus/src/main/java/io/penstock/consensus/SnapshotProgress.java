package io.penstock.consensus;

/** How many bytes of a snapshot a replica has, and how many the snapshot has. */
public record SnapshotProgress(long bytes, long totalBytes) {
    /** From 0 to 99, since a snapshot is not done before it is installed. */
    public int percent() {
        return totalBytes <= 0 ? 0 : Math.clamp(bytes * 100 / totalBytes, 0, 99);
    }
}

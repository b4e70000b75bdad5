package io.penstock.consensus.link;

/**
 * The features that the last release lacks, each with the first version of the peer protocol that has it. All new
 * features of a release share one version, and the next release deletes them.
 */
public enum ClusterFeature {
    /** The records, requests and rules of applying that 0.7.0 added, so that defaults lose and repeat nothing. */
    SAFE_DEFAULTS(18);

    private final int version;

    ClusterFeature(int version) {
        this.version = version;
    }

    /** The first version that has the feature. */
    public int version() {
        return version;
    }

    /** @param reached the version of a link or of the cluster; 0 when there is none */
    public boolean isSupportedBy(int reached) {
        return reached >= version;
    }
}

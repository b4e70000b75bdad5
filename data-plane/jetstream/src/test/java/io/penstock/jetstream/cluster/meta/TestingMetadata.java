package io.penstock.jetstream.cluster.meta;

/** Applies records to the metadata without a log. */
public final class TestingMetadata {
    private final MetaApplier applier = new MetaApplier(MetaState.EMPTY);
    private final MetaListener listener;
    private long index;

    public TestingMetadata(MetaListener listener) {
        this.listener = listener;
    }

    public boolean apply(MetaRecord record) {
        return applier.apply(++index, 0, record, false, listener);
    }

    public MetaState state() {
        return applier.state();
    }
}

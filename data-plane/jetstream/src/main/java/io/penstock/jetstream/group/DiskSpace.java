package io.penstock.jetstream.group;

/** Whether a node has room for more messages in its files. Any thread. */
public interface DiskSpace {
    /** There is always enough: tests, logs in memory. */
    DiskSpace ENOUGH = new DiskSpace() {
        @Override
        public boolean full() {
            return false;
        }

        @Override
        public boolean behind() {
            return false;
        }
    };

    /** Whether so little of the disk is free that nothing more is stored until there is more. */
    boolean full();

    /** Whether the disk is so far into its reserve that a deletion must free more than it writes. */
    default boolean halfOfReserveUsed() {
        return false;
    }

    /** Whether checkpoints lag so far behind the journal that publishers have to wait for them. */
    boolean behind();
}

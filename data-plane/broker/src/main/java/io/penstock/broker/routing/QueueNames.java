package io.penstock.broker.routing;

import io.penstock.broker.transport.Slice;
import java.util.Arrays;

/** The queue groups that a message from another server is for. Reused; owned by the lane's thread. */
public final class QueueNames {
    /** More names than this are sorted, because each group of a plan looks for its own. */
    private static final int SCANNED_UP_TO = 16;

    private Slice[] names = {};
    private int count;

    /** Null until a long list is searched. */
    private byte[][] sorted;

    void clear() {
        count = 0;
        sorted = null;
    }

    public void add(byte[] bytes, int offset, int length) {
        if (count == names.length) {
            names = Arrays.copyOf(names, Math.max(4, count * 2));
        }
        if (names[count] == null) {
            names[count] = new Slice();
        }
        names[count++].set(bytes, offset, length);
        sorted = null;
    }

    boolean isEmpty() {
        return count == 0;
    }

    boolean contains(byte[] queue) {
        if (count > SCANNED_UP_TO) {
            if (sorted == null) {
                sorted = Arrays.stream(names, 0, count)
                        .map(Slice::toArray)
                        .sorted(Arrays::compare)
                        .toArray(byte[][]::new);
            }
            return Arrays.binarySearch(sorted, queue, Arrays::compare) >= 0;
        }
        for (int i = 0; i < count; i++) {
            if (names[i].length() == queue.length && names[i].startsWith(queue)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the last name is a {@link QueueRelay} mark. */
    public boolean isRelayed() {
        return count > 1 && names[count - 1].at(0) == QueueRelay.MARK;
    }

    /** Sends the marks that the message came with on to the server at this place. */
    void keepRelayMarks(QueueChoices choices, int place) {
        for (int i = 0; i < count; i++) {
            if (names[i].at(0) == QueueRelay.MARK) {
                choices.add(place, names[i].toArray());
            }
        }
    }

    /**
     * The first name of a message on a route that the receiving node is to trace. Headers alone do not count there: they
     * may be those of a stored message, or come from a node that has not checked the publisher's permissions.
     */
    static byte[] traceMark() {
        return new byte[] {QueueRelay.MARK};
    }

    public static boolean isTraceMark(byte[] bytes, int offset, int length) {
        return length == 1 && bytes[offset] == QueueRelay.MARK;
    }
}

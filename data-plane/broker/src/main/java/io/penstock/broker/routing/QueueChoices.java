package io.penstock.broker.routing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;

/** The queue groups of one message whose members are chosen on other servers. Reused; owned by the lane's thread. */
public final class QueueChoices {
    /** The place of the names in {@link #inParts}; no plan has so many nodes. */
    private static final int PART = Integer.MAX_VALUE;

    /** Makes a part a relayed message, which only the named groups get. No node's name has a control character. */
    private static final byte[] PART_MARK = {QueueRelay.MARK, 1, '+'};

    private int count;
    private int[] places = new int[4];
    private byte[][] names = new byte[4][];

    void clear() {
        count = 0;
    }

    int size() {
        return count;
    }

    /** Forgets all but the first choices. */
    void truncate(int kept) {
        count = kept;
    }

    void add(int place, byte[] queue) {
        if (count == places.length) {
            places = Arrays.copyOf(places, count * 2);
            names = Arrays.copyOf(names, count * 2);
        }
        places[count] = place;
        names[count++] = queue;
    }

    /** Adds a name before all others. */
    void addFirst(int place, byte[] name) {
        add(place, name);
        System.arraycopy(places, 0, places, 1, count - 1);
        System.arraycopy(names, 0, names, 1, count - 1);
        places[0] = place;
        names[0] = name;
    }

    /**
     * Spreads the names for one server over several copies of the message, because a line between servers is bounded.
     * Marks and the server's own groups stay with the first copy.
     *
     * @param maxBytes of the clients' names in one copy, which the last name may pass
     * @param send gets the place of each copy's names, first {@code place} itself
     */
    public void inParts(int place, int maxBytes, IntConsumer send) {
        int[] allPlaces = places;
        byte[][] allNames = names;
        int all = count;
        List<byte[]> later = new ArrayList<>();
        places = new int[4];
        names = new byte[4][];
        count = 0;
        try {
            for (int i = 0, bytes = 0; i < all; i++) {
                byte[] name = allNames[i];
                if (allPlaces[i] != place) {
                    continue;
                }
                if (bytes < maxBytes || name[0] == QueueRelay.MARK || LeaderRouter.isServerQueue(name)) {
                    add(place, name);
                    bytes += name.length + 1;
                } else {
                    later.add(name);
                }
            }
            send.accept(place);
            for (int next = 0; next < later.size(); ) {
                count = 0;
                for (int bytes = 0; bytes < maxBytes && next < later.size(); next++) {
                    add(PART, later.get(next));
                    bytes += later.get(next).length + 1;
                }
                add(PART, PART_MARK);
                send.accept(PART);
            }
        } finally {
            places = allPlaces;
            names = allNames;
            count = all;
        }
    }

    /** Bytes of the names chosen for the server at this place, each with a blank; 0 when there is none. */
    public int length(int place) {
        int length = 0;
        for (int i = 0; i < count; i++) {
            length += places[i] == place ? names[i].length + 1 : 0;
        }
        return length;
    }

    /** Writes these names and returns the position behind them. */
    public int copyTo(byte[] out, int at, int place) {
        int p = at;
        for (int i = 0; i < count; i++) {
            if (places[i] == place) {
                System.arraycopy(names[i], 0, out, p, names[i].length);
                p += names[i].length;
                out[p++] = ' ';
            }
        }
        return p;
    }
}

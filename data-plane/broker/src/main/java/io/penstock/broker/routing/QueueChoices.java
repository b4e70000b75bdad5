package io.penstock.broker.routing;

import java.util.Arrays;

/** The queue groups of one message whose members are chosen on other servers. Reused; owned by the lane's thread. */
public final class QueueChoices {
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

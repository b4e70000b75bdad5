package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.mqtt.port.Delivery;
import io.penstock.jetstream.mqtt.wire.Sent;
import io.penstock.storage.StorageException;
import java.util.HashMap;
import java.util.Map;

/** One connection's unacknowledged deliveries, from its session and its shared groups. */
final class Window {
    static final long MAX_UNACKNOWLEDGED_BYTES = 4 << 20;
    /** An account that is out of memory may still have this many per connection, so that it can drain its queue. */
    private static final int MAX_WITHOUT_MEMORY = 8;

    private static final int SHARED_IDS = Delivery.LAST_SHARED_ID - Delivery.LAST_SESSION_ID;
    private static final int ENTRY_BYTES = 160;

    private record Entry(Sent sent, long bytes) {}

    private final QueueContext queue;
    private final int size;
    private final Map<Integer, Entry> open = new HashMap<>();
    private long bytes;
    private int lastId;
    private int lastSharedId;

    Window(QueueContext queue, int size, int lastId) {
        this.queue = queue;
        this.size = Math.clamp(size, 1, SHARED_IDS);
        this.lastId = lastId;
    }

    boolean hasRoom() {
        return open.size() < size
                && bytes < MAX_UNACKNOWLEDGED_BYTES
                && (open.size() < MAX_WITHOUT_MEMORY
                        || (queue.account().memoryRefusal(0) == null && queue.trafficRefusal(0) == null));
    }

    /** Adds a message of the session under the next free packet id. */
    Sent addOwn(long sequence) {
        do {
            lastId = lastId % Delivery.LAST_SESSION_ID + 1;
        } while (open.containsKey(lastId));
        return add(new Sent(lastId, sequence, null));
    }

    Sent addShared(long sequence, String filter) {
        do {
            lastSharedId = lastSharedId % SHARED_IDS + 1;
        } while (open.containsKey(Delivery.LAST_SESSION_ID + lastSharedId));
        return add(new Sent(Delivery.LAST_SESSION_ID + lastSharedId, sequence, filter));
    }

    Sent add(Sent sent) {
        Entry entry = new Entry(sent, sizeOf(sent.sequence()));
        open.put(sent.packetId(), entry);
        bytes += entry.bytes;
        queue.charge(ENTRY_BYTES);
        return sent;
    }

    /** An unreadable message must keep its place, so it fills the window instead of failing here. */
    private long sizeOf(long sequence) {
        try {
            return queue.store().storedSize(sequence);
        } catch (StorageException _) {
            return MAX_UNACKNOWLEDGED_BYTES;
        }
    }

    void remove(Sent sent) {
        Entry entry = open.get(sent.packetId());
        if (entry != null && entry.sent.equals(sent)) {
            open.remove(sent.packetId());
            bytes -= entry.bytes;
            queue.charge(-ENTRY_BYTES);
        }
    }

    void clear() {
        queue.charge((long) -ENTRY_BYTES * open.size());
        open.clear();
        bytes = 0;
    }
}

package io.penstock.jetstream.account;

import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;

/** Which loop of this node has which of an account's streams. The loop of a stream writes its entry; any thread reads. */
public final class StreamDirectory {
    /** No loop has the stream. */
    public static final int NOWHERE = -1;

    /**
     * A stream that this node leads.
     *
     * @param owner tells this entry from that of an earlier or later leader of the same name
     */
    public record Entry(Object owner, int loop, StreamConfig config, long created) {}

    private record Reader(Object owner, int loop) {}

    private final ConcurrentSkipListMap<String, Entry> led = new ConcurrentSkipListMap<>();
    private final ConcurrentMap<String, Reader> readers = new ConcurrentHashMap<>();

    /** Guarded by this. */
    private final SubjectTree subjects = new SubjectTree();

    /** The mirrors that answer direct gets, by the name of their origin. Guarded by this. */
    private final Map<String, TreeSet<String>> directMirrors = new HashMap<>();

    /** These three are written under the lock of this object. */
    private volatile int size;

    private volatile long reservedMemory;
    private volatile long reservedStorage;

    /** This node leads a stream, or its configuration changed. */
    public synchronized void put(Entry entry) {
        Entry before = led.put(entry.config().name(), entry);
        if (before != null) {
            count(before, -1);
        }
        count(entry, 1);
    }

    /** Removes the entry, unless another owner has the name by now. */
    public synchronized void remove(String name, Object owner) {
        Entry entry = led.get(name);
        if (entry != null && entry.owner() == owner) {
            led.remove(name);
            count(entry, -1);
        }
    }

    private synchronized void count(Entry entry, int sign) {
        long reserved = sign * entry.config().reservedBytes();
        size += sign;
        if (entry.config().mirror() != null
                && entry.config().mirror().external() == null
                && entry.config().mirrorDirect()) {
            countMirror(entry.config(), sign > 0);
        }
        BiConsumer<String, String> change = sign > 0 ? subjects::add : subjects::remove;
        entry.config()
                .subjects()
                .forEach(subject -> change.accept(subject, entry.config().name()));
        if (entry.config().storage() == StorageType.MEMORY) {
            reservedMemory += reserved;
        } else {
            reservedStorage += reserved;
        }
    }

    private synchronized void countMirror(StreamConfig mirror, boolean present) {
        Set<String> names = directMirrors.computeIfAbsent(mirror.mirror().name(), _ -> new TreeSet<>());
        if (present) {
            names.add(mirror.name());
        } else if (names.remove(mirror.name()) && names.isEmpty()) {
            directMirrors.remove(mirror.mirror().name());
        }
    }

    /** A mirror led here that may answer direct gets for this origin; null when there is none. */
    public synchronized Entry directMirrorOf(String origin) {
        TreeSet<String> names = directMirrors.get(origin);
        return names == null ? null : led.get(names.first());
    }

    /** Sets whether a replica is the one to answer reads. A stream that moves may be on this node twice. */
    public void readable(String name, Object owner, int loop, boolean readable) {
        if (readable) {
            readers.put(name, new Reader(owner, loop));
        } else {
            readers.remove(name, new Reader(owner, loop));
        }
    }

    /** The stream of this name, or null when it is not led here. */
    public Entry get(String name) {
        return led.get(name);
    }

    /** A stream led here, other than {@code without}, whose subjects overlap with this one; null when there is none. */
    public synchronized String overlapping(String subject, String without) {
        return subjects.overlapping(subject, without);
    }

    /** See {@link SubjectTree#overlapsAdded}. */
    public synchronized boolean overlapsAdded(StreamConfig config, boolean bounded) {
        return subjects.overlapsAdded(config.subjects(), config.name(), bounded);
    }

    /** The loop that leads the stream or else answers its reads, or {@link #NOWHERE}. */
    public int loopOf(String name) {
        Entry entry = led.get(name);
        if (entry != null) {
            return entry.loop();
        }
        Reader reader = readers.get(name);
        return reader == null ? NOWHERE : reader.loop();
    }

    /** The streams led here, by name. */
    public Collection<Entry> entries() {
        return Collections.unmodifiableCollection(led.values());
    }

    public int size() {
        return size;
    }

    /** The streams that count towards the account's limit. */
    public synchronized int counted() {
        return size - (int) MqttStreams.NAMES.stream().filter(led::containsKey).count();
    }

    /** The sum of {@code max_bytes} of the streams led here. */
    public long reserved(StorageType type) {
        return type == StorageType.MEMORY ? reservedMemory : reservedStorage;
    }
}

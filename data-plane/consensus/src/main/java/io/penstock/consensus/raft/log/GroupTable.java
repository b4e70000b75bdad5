package io.penstock.consensus.raft.log;

import io.penstock.consensus.raft.membership.PeerNames;
import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.StorageException;
import io.penstock.storage.disk.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Which groups are on this node's disk: their numbers in the journal, whom they began with, whether they may vote.
 * Thread-safe. A line of text each.
 */
public final class GroupTable {
    private static final String FORMAT = "penstock groups 1";

    /** Numbers below belong to logs with one voter. */
    static final int FIRST_NUMBER = 1000;

    private static final String UNFORCED = " unforced";

    /** How far a replica can trust what it remembers. */
    public enum Memory {
        /** It has all it ever acknowledged, and votes. */
        VOTING,
        /** Its log was not forced when the process ended and may lack its end: see {@link LostTail}. */
        UNSURE,
        /** It was made without a past and may have forgotten one: no vote before it is taken in anew. */
        WAITING
    }

    /**
     * A group.
     *
     * @param number its number in the journal, never given twice
     * @param initialVoters whom it began with
     * @param waitsAbove only what the members are told above this index ends the waiting; -1 while not known
     */
    public record Row(String name, int number, List<String> initialVoters, Memory memory, long waitsAbove) {
        public boolean waiting() {
            return memory == Memory.WAITING;
        }

        public Row with(Memory next) {
            return new Row(name, number, initialVoters, next, waitsAbove);
        }

        public Row waitingAbove(long index) {
            return new Row(name, number, initialVoters, Memory.WAITING, index);
        }

        private String encode() {
            String voters = initialVoters.stream().map(PeerNames::encode).collect(Collectors.joining(","));
            return name + " " + number + " " + memory.name().toLowerCase(Locale.ROOT) + " " + waitsAbove + " " + voters;
        }

        private static Row decode(String line) {
            String[] parts = line.split(" ", -1);
            List<String> voters = parts[4].isEmpty()
                    ? List.of()
                    : List.of(parts[4].split(",")).stream()
                            .map(PeerNames::decode)
                            .toList();
            Memory memory = Memory.valueOf(parts[2].toUpperCase(Locale.ROOT));
            return new Row(parts[0], Integer.parseInt(parts[1]), voters, memory, Long.parseLong(parts[3]));
        }
    }

    private final SmallFile file;

    /** Guarded by this, as all below. */
    private final Map<String, Row> rows = new TreeMap<>();

    private int nextNumber = FIRST_NUMBER;
    private boolean unforced;

    /** @throws StorageException when the table cannot be read */
    public GroupTable(Disk disk, Path directory) {
        Path path = directory.resolve("groups");
        this.file = new SmallFile(disk, path);
        try {
            disk.createDirectories(directory);
            byte[] content = file.read();
            if (content != null) {
                parse(new String(content, StandardCharsets.UTF_8), path);
            }
        } catch (IOException e) {
            throw new StorageException("cannot read " + path + ": " + e.getMessage(), e);
        }
    }

    private void parse(String text, Path path) {
        String[] lines = text.split("\n");
        if (!lines[0].equals(FORMAT)) {
            throw new CorruptRecordException(
                    path.toString(), 0, "format '" + lines[0] + "' is not one this version reads");
        }
        unforced = lines[1].endsWith(UNFORCED);
        nextNumber = Integer.parseInt(lines[1].replace(UNFORCED, ""));
        for (int i = 2; i < lines.length; i++) {
            Row row = Row.decode(lines[i]);
            rows.put(row.name, unforced && !row.waiting() ? row.with(Memory.UNSURE) : row);
        }
    }

    public synchronized List<String> names() {
        return List.copyOf(rows.keySet());
    }

    public synchronized List<Row> rows() {
        return List.copyOf(rows.values());
    }

    public synchronized Row find(String name) {
        return rows.get(name);
    }

    /** Whether this table gave the number to a group and has dropped it since. No group gets it again. */
    public synchronized boolean retired(int number) {
        return number >= FIRST_NUMBER
                && number < nextNumber
                && rows.values().stream().noneMatch(row -> row.number == number);
    }

    public synchronized Row add(String name, List<String> initialVoters) {
        Row row = new Row(
                name,
                nextNumber,
                List.copyOf(initialVoters),
                initialVoters.isEmpty() ? Memory.WAITING : Memory.VOTING,
                -1);
        nextNumber++;
        put(row);
        return row;
    }

    /** Notes whether entries are acknowledged before they are forced. Read while it says so, all voters are unsure. */
    public synchronized void unforced(boolean now) {
        if (unforced != now) {
            unforced = now;
            write();
        }
    }

    /** Changes a row; one that was removed meanwhile does not come back. */
    public synchronized void update(Row row) {
        Row before = rows.get(row.name);
        if (before != null && before.number == row.number) {
            put(row);
        }
    }

    private void put(Row row) {
        Row before = rows.put(row.name, row);
        try {
            write();
        } catch (StorageException e) {
            if (before == null) {
                rows.remove(row.name);
            } else {
                rows.put(row.name, before);
            }
            throw e;
        }
    }

    public synchronized void remove(String name) {
        if (rows.remove(name) != null) {
            write();
        }
    }

    /** These groups are made anew, without a past, under numbers that were never given. */
    public synchronized void forget(List<String> names) {
        for (String name : names) {
            rows.put(name, new Row(name, nextNumber, List.of(), Memory.WAITING, -1));
            nextNumber++;
        }
        if (!names.isEmpty()) {
            write();
        }
    }

    private void write() {
        List<String> lines = new ArrayList<>(List.of(FORMAT, nextNumber + (unforced ? UNFORCED : "")));
        rows.values().forEach(row -> lines.add(row.encode()));
        try {
            file.write(String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new StorageException("cannot write the table of groups: " + e.getMessage(), e);
        }
    }
}

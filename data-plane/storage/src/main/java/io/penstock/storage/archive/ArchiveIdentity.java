package io.penstock.storage.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file in which a store remembers its archive. It names the store's marker, an object called
 * {@code stores/key.number.random} that is replaced by one with a higher number as the store advances. Thread-safe.
 *
 * <p>The key is random for a new store. For a store of an earlier release it is a hash of the node and cluster names,
 * so that a snapshot from before the upgrade finds the marker too.
 *
 * <p>A renewal lists {@code stores/}, records the next marker in {@code archive-identity}, writes it, records that, and
 * deletes the previous one. A crash in between leaves a marker that the file accepts. Followers renew too, so a
 * restored cluster has no majority for a probe.
 */
public final class ArchiveIdentity {
    static final String MARKERS = "stores/";

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveIdentity.class);
    private static final String FILE = "archive-identity";
    private static final HexFormat HEX = HexFormat.of();
    private static final String MARKER = MARKERS + "\\p{XDigit}{16}\\.\\d{18}\\.\\p{XDigit}{8}";
    private static final Pattern MARKER_NAME = Pattern.compile(MARKER);
    private static final Pattern CONTENT = Pattern.compile("key=(\\p{XDigit}{16})\nmarker=(" + MARKER + "|)\nprevious=("
            + MARKER + "|)\nused=(true|false)\nlocation=(.*)\n");

    /**
     * @param marker empty before the first one
     * @param previous differs from {@code marker} until that is known to be in the archive
     * @param used whether the store has archived messages there, or objects that are yet to be deleted
     */
    record State(String marker, String previous, boolean used, String location) {
        static final State NONE = new State("", "", false, "");

        boolean pending() {
            return !marker.equals(previous);
        }
    }

    private final Disk disk;
    private final Path file;
    private final RandomGenerator random;
    private final String key;

    /** The file's content; null while there is none. Guarded by this. */
    private byte[] saved;

    private volatile State state = State.NONE;

    /**
     * Reads the file, and writes nothing.
     *
     * @param inheritedBy names the node if its store has data, and is otherwise null. Without a file, all copies of
     *     such a store get the same key, so that a snapshot from before an upgrade is recognised
     */
    public ArchiveIdentity(Disk disk, Path directory, String inheritedBy, RandomGenerator random) {
        this.disk = disk;
        this.file = directory.resolve(FILE);
        this.random = random;
        this.saved = readOrEmpty();
        Matcher content = CONTENT.matcher(saved == null ? "" : new String(saved, UTF_8));
        if (content.matches()) {
            key = content.group(1);
            state = new State(
                    content.group(2), content.group(3), Boolean.parseBoolean(content.group(4)), content.group(5));
        } else {
            if (saved != null) {
                LOG.warn("{} is damaged, so the archive is recognised by the streams' objects", file);
            }
            key = HEX.toHexDigits(inheritedBy == null ? random.nextLong() : hash(inheritedBy));
        }
    }

    private byte[] readOrEmpty() {
        try {
            return disk.readAll(file);
        } catch (IOException e) {
            // An encrypted file that is damaged cannot be read at all.
            return new byte[0];
        }
    }

    private static long hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getLeastSignificantBits();
    }

    /** Creates the file at a store's first start. */
    public synchronized void create() throws IOException {
        if (saved == null) {
            save(state);
        }
    }

    /** Why this store cannot run without an archive, or null. */
    public String refusalWithoutArchive(List<String> adopted) {
        String id = adoptionId("", "");
        return !state.used() || adopted.contains(id)
                ? null
                : "this store uses the archive at \"" + state.location() + "\", but none is configured; put the"
                        + " archive block back, or " + howToAdopt("go on without it", id);
    }

    /** Records that the store has no archive any more. */
    public synchronized void forgetArchive() throws IOException {
        if (state.used()) {
            save(new State(state.marker(), state.previous(), false, ""));
        }
    }

    static String howToAdopt(String purpose, String id) {
        return "to " + purpose + ", set archive { adopt: \"" + id + "\" }";
    }

    /** Holds for one state of the store and of the archive, so that a forgotten setting accepts nothing else. */
    String adoptionId(String location, String newestMarker) {
        return HEX.toHexDigits((int) hash(String.join("\n", key, state.marker(), location, newestMarker)));
    }

    State state() {
        return state;
    }

    boolean isOwnMarker(String name) {
        return name.startsWith(MARKERS + key) && MARKER_NAME.matcher(name).matches();
    }

    /** Markers of one store sort by their numbers. */
    static long numberOf(String marker) {
        return marker.isEmpty() ? 0 : Long.parseLong(marker.split("\\.", -1)[1]);
    }

    /** A new marker that follows both the given one and this store's. */
    String markerAfter(String other) {
        String number = Long.toString(Math.max(numberOf(other), numberOf(state.marker())) + 1);
        return MARKERS + key + "." + "0".repeat(18 - number.length()) + number + "."
                + HEX.toHexDigits(random.nextInt());
    }

    synchronized void save(State next) throws IOException {
        if (saved != null && saved.length > 0 && !Arrays.equals(saved, disk.readAll(file))) {
            // The store's own directory is away, and would be behind its marker when it returns.
            throw new IOException(file + " was removed or replaced");
        }
        byte[] content = ("key=" + key + "\nmarker=" + next.marker() + "\nprevious=" + next.previous() + "\nused="
                        + next.used() + "\nlocation=" + next.location() + "\n")
                .getBytes(UTF_8);
        Path temporary = file.resolveSibling(FILE + ".tmp");
        disk.writeForced(temporary, content);
        disk.rename(temporary, file);
        saved = content;
        disk.forceDirectory(file.getParent());
        state = next;
    }
}

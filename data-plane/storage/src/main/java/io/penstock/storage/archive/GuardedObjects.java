package io.penstock.storage.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.storage.archive.ArchiveIdentity.State;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a node write, list and delete objects only while the archive's newest marker of its store is the one in its
 * {@link ArchiveIdentity}. Reads always pass, because an object's key authenticates it.
 *
 * <p>It checks the marker after each upload, listing and 404, and before a change if the last check is over a second
 * old. A store without archived objects may take another archive. One that has objects but never had a marker beside
 * them must first find one of their folders.
 */
public final class GuardedObjects implements ObjectStore {
    /** The folder of the markers. */
    public static final String MARKERS = ArchiveIdentity.MARKERS;

    private static final Logger LOG = LoggerFactory.getLogger(GuardedObjects.class);

    /** How many markers are read, or folders listed, to recognise an archive. */
    private static final int MAX_SAMPLES = 32;

    private static final int MAX_OWNER_BYTES = 512;

    private interface Request<T> {
        T send() throws IOException;
    }

    private final CountedObjects store;
    private final ArchiveIdentity identity;
    private final String location;
    private final String owner;

    /** The folders in which this store's streams have objects. */
    private final Set<String> expected = ConcurrentHashMap.newKeySet();

    private volatile BooleanSupplier clusterHasObjects = () -> false;
    private volatile List<String> adopted = List.of();
    private volatile String refusal;
    private volatile boolean started;
    private volatile boolean closed;
    private volatile boolean idle;

    /** Whether this process has claimed the archive with a marker. */
    private volatile boolean claimed;

    /** Whether a check has passed since {@link #expire}. */
    private volatile boolean fresh;

    private volatile boolean due = true;

    /** @param owner the cluster, or the node if it runs alone, in words for the log */
    public GuardedObjects(ObjectStore store, ArchiveIdentity identity, String location, String owner) {
        this.store = new CountedObjects(store);
        this.identity = identity;
        this.location = location;
        this.owner = owner;
    }

    public CountedObjects counts() {
        return store;
    }

    /** The node has opened its streams, so {@link #expect} has heard of them. */
    public void started() {
        started = true;
    }

    public boolean isStarted() {
        return started;
    }

    /** Refuses all further changes. */
    public void close() {
        closed = true;
    }

    public boolean isClosed() {
        return closed;
    }

    /** Sets the ids of the refusals that the operator overrides. */
    public void adopt(List<String> ids) {
        adopted = List.copyOf(ids);
    }

    /** Notes whether a stream of this store has objects in the folder. */
    public void expect(String folder, boolean hasObjects) {
        if (hasObjects) {
            expected.add(folder);
        } else {
            expected.remove(folder);
        }
    }

    /** Notes whether the last stream with an archive is gone. A renewal then frees the store to use another archive. */
    public void setIdle(boolean noStreams) {
        idle = noStreams;
    }

    /** Sets what tells whether other nodes of the cluster have archived messages. */
    public void expectFromCluster(BooleanSupplier hasObjects) {
        clusterHasObjects = hasObjects;
    }

    /** Why the last check refused the archive, or null. */
    public String refusal() {
        return refusal;
    }

    /** Makes the next change check the archive first. */
    public void expire() {
        fresh = false;
    }

    public void requestRenewal() {
        due = true;
    }

    /** Whether a renewal was requested, or a request has failed, since the last renewal began. */
    public boolean isRenewalDue() {
        return due && started;
    }

    public boolean isClaimed() {
        return claimed;
    }

    /** Checks the archive and replaces the marker, which leaves every earlier copy of this store behind. Blocks. */
    public void renew() throws IOException {
        due = false;
        send(() -> check(true));
    }

    /** Whether the archive passes the check. Blocks. */
    public boolean isAccepted() {
        try {
            send(() -> verify(false));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void put(String name, Content content) throws IOException {
        send(() -> {
            verifyUnlessFresh();
            store.put(name, content);
            // If a mount went away meanwhile, the object lies on the disk below it.
            return verify(true);
        });
    }

    @Override
    public InputStream get(String name, long offset, long length) throws IOException {
        try {
            return store.get(name, offset, length);
        } catch (NoSuchFileException e) {
            // Only this store's own archive can tell that an object is missing.
            send(() -> verify(false));
            throw e;
        } catch (IOException e) {
            due = true;
            throw e;
        }
    }

    @Override
    public List<String> list(String folder) throws IOException {
        return send(() -> {
            verifyBeforeListing();
            List<String> names = store.list(folder);
            verify(false);
            return names;
        });
    }

    /** A mount that returns during a listing must not make its empty result count. */
    private void verifyBeforeListing() throws IOException {
        if (!fresh) {
            verify(false);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        send(() -> {
            verifyUnlessFresh();
            store.delete(name);
            return null;
        });
    }

    private <T> T send(Request<T> request) throws IOException {
        try {
            return request.send();
        } catch (IOException e) {
            fresh = false;
            due = true;
            throw e;
        }
    }

    private void verifyUnlessFresh() throws IOException {
        if (!fresh || closed) {
            verify(true);
        }
    }

    /** Takes no lock in the usual case, so that uploads do not wait for each other. */
    private Void verify(boolean claim) throws IOException {
        State state = identity.state();
        boolean settled = claimed && !closed && refusal == null && (state.used() || expected.isEmpty());
        if (settled && newestOwn(store.list(MARKERS)).equals(state.marker())) {
            fresh = true;
            return null;
        }
        return check(claim);
    }

    private synchronized Void check(boolean renew) throws IOException {
        if (closed || !started) {
            throw new IOException("the node is " + (closed ? "stopping" : "starting"));
        }
        List<String> markers = store.list(MARKERS);
        String newest = newestOwn(markers);
        boolean hasObjects = !expected.isEmpty();
        String objection = objection(markers, newest, hasObjects);
        if (objection != null) {
            adoptOrRefuse(objection, newest, hasObjects);
        }
        if (refusal != null) {
            LOG.warn("the archive at \"{}\" is in use again", location);
            refusal = null;
        }
        if (renew || objection != null) {
            replaceMarker(markers, newest, hasObjects);
            claimed = true;
            fresh = true;
        }
        return null;
    }

    private void adoptOrRefuse(String objection, String newest, boolean hasObjects) throws IOException {
        String id = identity.adoptionId(location, newest);
        String text = "the archive at \"" + location + "\" " + objection;
        if (adopted.contains(id)) {
            boolean used = identity.state().used() || hasObjects;
            identity.save(new State(identity.markerAfter(newest), newest, used, location));
            LOG.warn("adopted the archive at \"{}\", which {}", location, objection);
            return;
        }
        String whole = text + "; nothing is written or deleted there; " + ArchiveIdentity.howToAdopt("accept it", id);
        if (refusal == null) {
            LOG.error("{}", whole);
        }
        refusal = whole;
        throw new IOException(whole);
    }

    private String newestOwn(List<String> markers) {
        return markers.stream()
                .filter(identity::isOwnMarker)
                .max(String::compareTo)
                .orElse("");
    }

    /** What speaks against using the archive, or null. */
    private String objection(List<String> markers, String newest, boolean hasObjects) throws IOException {
        State state = identity.state();
        if (!newest.equals(state.marker()) && !newest.equals(state.previous())) {
            long theirs = ArchiveIdentity.numberOf(newest);
            long ours = ArchiveIdentity.numberOf(state.marker());
            String sides = ": it has marker " + theirs + ", and this store of " + owner + " has " + ours;
            if (theirs >= ours) {
                return "was written by a newer copy of this store" + sides;
            }
            if (state.used()) {
                return newest.isEmpty()
                        ? notOurs(markers, "archived to \"" + state.location() + "\"")
                        : "is an older copy of the one that this store uses" + sides;
            }
        }
        if (state.used()) {
            return null;
        }
        if (hasObjects) {
            return holdsExpectedObjects() ? null : notOurs(markers, "has archived messages that are not there");
        }
        return newest.isEmpty() ? objectionToJoining(markers) : null;
    }

    private String objectionToJoining(List<String> markers) throws IOException {
        Set<String> owners = owners(markers);
        if (!owners.isEmpty() && !owners.contains(owner)) {
            return "belongs to " + String.join(" and ", owners) + ", and this store to " + owner;
        }
        return clusterHasObjects.getAsBoolean() && store.list("").isEmpty()
                ? "is empty, but this cluster has archived messages"
                : null;
    }

    private String notOurs(List<String> markers, String ours) throws IOException {
        Set<String> owners = owners(markers);
        String theirs = owners.isEmpty() ? "is missing or has no owner" : "belongs to " + String.join(" and ", owners);
        return "is not the one that this store uses: it " + theirs + ", and this store of " + owner + " " + ours;
    }

    private boolean holdsExpectedObjects() throws IOException {
        for (String folder : expected.stream().limit(MAX_SAMPLES).toList()) {
            if (!store.list(folder).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private Set<String> owners(List<String> markers) throws IOException {
        Set<String> owners = new TreeSet<>();
        for (String marker : markers.subList(0, Math.min(markers.size(), MAX_SAMPLES))) {
            try (InputStream in = store.get(marker, 0, MAX_OWNER_BYTES)) {
                owners.add(new String(in.readAllBytes(), UTF_8));
            } catch (NoSuchFileException e) {
                LOG.debug("{} was replaced after it was listed", marker);
            }
        }
        // A marker in a folder is empty while it is being written.
        owners.remove("");
        return owners;
    }

    /** The file names a marker before the archive has it, and an unfinished replacement is repeated under its name. */
    private void replaceMarker(List<String> markers, String newest, boolean hasObjects) throws IOException {
        State before = identity.state();
        if (!before.pending() || !before.previous().equals(newest)) {
            boolean hasMarker = !newest.isEmpty() && newest.equals(before.marker());
            State next = new State(identity.markerAfter(newest), newest, before.used(), location);
            // Markers do not pile up in an archive that refuses deletions.
            if ((hasMarker && !deleteOwn(markers, newest)) || !save(next, hasMarker)) {
                return;
            }
        }
        String marker = identity.state().marker();
        store.put(marker, out -> out.write(owner.getBytes(UTF_8)));
        save(new State(marker, marker, (before.used() && !idle) || hasObjects, location), true);
        if (!newest.isEmpty()) {
            deleteOwn(List.of(newest), marker);
        }
    }

    /** Returns whether all of this store's markers but one are gone. */
    private boolean deleteOwn(List<String> markers, String kept) {
        try {
            for (String marker : markers) {
                if (identity.isOwnMarker(marker) && !marker.equals(kept)) {
                    store.delete(marker);
                }
            }
            return true;
        } catch (IOException e) {
            LOG.debug("an old marker cannot be deleted: {}", e.toString());
            return false;
        }
    }

    /** A full disk must not stop the uploads that relieve it, so a store that has its marker goes on with that. */
    private boolean save(State next, boolean hasMarker) throws IOException {
        try {
            identity.save(next);
            return true;
        } catch (IOException e) {
            if (!hasMarker) {
                throw e;
            }
            LOG.debug("the archive's marker cannot be recorded: {}", e.toString());
            due = true;
            return false;
        }
    }
}

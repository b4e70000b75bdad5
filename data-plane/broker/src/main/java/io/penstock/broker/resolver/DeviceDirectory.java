package io.penstock.broker.resolver;

import io.penstock.claims.ClaimsDigest;
import io.penstock.claims.DeviceRecord;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.IssuedPassword;
import io.penstock.claims.UserClaims;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Indexes the {@link DeviceRecord}s of a full resolver. Only the index is in memory; a login reads its record from the
 * folder. Changes run on the account directory's thread, and any thread may read.
 */
public final class DeviceDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceDirectory.class);

    private record Entry(
            String key, String account, String passwordHash, String jwtHash, long issuedAt, long expiresAt) {}

    private final AccountResolver resolver;
    private final Supplier<TrustChain> trust;
    private final InstantSource clock;
    private final Map<String, Entry> byKey = new ConcurrentHashMap<>();
    private final Map<String, Entry> byPasswordHash = new ConcurrentHashMap<>();
    private final List<Consumer<UserClaims>> listeners = new CopyOnWriteArrayList<>();
    private volatile Instant lastChange = Instant.EPOCH;

    /** The unix second, by the signer's clock, of the newest record. */
    private volatile long lastSigned;

    DeviceDirectory(AccountResolver resolver, Supplier<TrustChain> trust, InstantSource clock) {
        this.resolver = resolver;
        this.trust = trust;
        this.clock = clock;
    }

    /** The listener gets the user of each record that has come into force. */
    public void addListener(Consumer<UserClaims> listener) {
        listeners.add(listener);
    }

    public Instant lastChange() {
        return lastChange;
    }

    /** Builds the index from the resolver's folder. */
    public void load() throws IOException {
        Set<String> gone = new HashSet<>(byKey.keySet());
        for (String key : resolver.keepsAll() ? resolver.accounts() : List.<String>of()) {
            Optional<String> jwt = DeviceRecord.isKey(key) ? resolver.fetch(key) : Optional.empty();
            if (jwt.isEmpty()) {
                continue;
            }
            gone.remove(key);
            try {
                index(key, jwt.get(), DeviceRecord.readStored(jwt.get()).record());
            } catch (InvalidTokenException e) {
                // Without an entry, the device would get the topics of its JWT back.
                LOG.warn("device record {} is damaged, and its device is refused: {}", key, e.getMessage());
                put(new Entry(key, "", "", DeviceRecord.hash(jwt.get()), 0, Long.MAX_VALUE));
            }
        }
        gone.forEach(this::remove);
    }

    /** Stores a record whose signature has been verified, unless the stored one is newer. */
    void update(String key, String jwt) throws ClaimsException, IOException {
        DeviceRecord record = read(jwt).record();
        if (resolver.keepsAll() && record.user().registered().expiresAt() >= keptFrom() && resolver.store(key, jwt)) {
            lastChange = clock.instant();
            index(key, jwt, record);
            listeners.forEach(listener -> listener.accept(record.user()));
        }
    }

    /** Deletes the records of credentials that have expired. */
    public void removeExpired() {
        long keptFrom = keptFrom();
        try {
            for (Entry entry : byKey.values()) {
                if (entry.expiresAt < keptFrom) {
                    resolver.discard(entry.key);
                    remove(entry.key);
                }
            }
        } catch (IOException e) {
            LOG.warn("an expired device record cannot be deleted: {}", e.getMessage());
        }
    }

    /** Adds a record to a digest without reading it. Returns false if the key is not that of a record. */
    public boolean addTo(ClaimsDigest digest, String key) {
        Entry entry = byKey.get(key);
        // The signer's digest lacks the expired records that are still kept here.
        if (entry != null
                && entry.expiresAt >= DeviceRecord.keptFrom(clock.instant().getEpochSecond())) {
            digest.addHash(key, HexFormat.of().parseHex(entry.jwtHash));
        }
        return entry != null;
    }

    /** The account of the credential with this password, or null. Does not block. */
    public String accountOf(String password) {
        Entry entry = withPassword(password);
        return entry == null ? null : entry.account;
    }

    /** The second in which this password was issued, or 0 if it is unknown. Does not block. */
    public long issuedAt(String password) {
        Entry entry = withPassword(password);
        return entry == null ? 0 : entry.issuedAt;
    }

    /** The user of the credential with this password. */
    public UserClaims userOf(String password) throws ClaimsException {
        Entry entry = withPassword(password);
        if (entry == null) {
            throw new ClaimsException("no credential has this password");
        }
        return fetch(entry.key);
    }

    /** The claims of a verified JWT, with its device's current topics if it has a record. */
    public UserClaims current(UserClaims user) throws ClaimsException {
        String key = byKey.isEmpty() ? null : DeviceRecord.key(user);
        if (key == null || !byKey.containsKey(key)) {
            return user;
        }
        List<String> tags = DeviceRecord.withTopics(user.tags(), fetch(key).tags());
        return new UserClaims(
                user.registered(), user.version(), tags, user.limits(), user.issuerAccount(), user.unknown());
    }

    private Entry withPassword(String password) {
        // A password that was read from a file often ends in a line break.
        String typed = password == null ? "" : password.strip();
        return typed.length() == DeviceRecord.PASSWORD_LENGTH || IssuedPassword.matches(typed)
                ? byPasswordHash.get(DeviceRecord.hash(typed))
                : null;
    }

    private UserClaims fetch(String key) throws ClaimsException {
        try {
            DeviceRecord.Stored stored = read(resolver.fetch(key).orElse(""));
            if (!trust.get().trusts(stored.issuer())) {
                throw new ClaimsException("device record " + key + " is not signed by a trusted operator");
            }
            return stored.record().user();
        } catch (IOException e) {
            throw new ClaimsException("device record " + key + " cannot be read: " + e.getMessage());
        }
    }

    private static DeviceRecord.Stored read(String jwt) throws ClaimsException {
        try {
            return DeviceRecord.readStored(jwt);
        } catch (InvalidTokenException e) {
            throw new ClaimsException("invalid device record: " + e.getMessage());
        }
    }

    /** Without its record a device gets its first topics back, so the signer's clock must agree that it has expired. */
    private long keptFrom() {
        return DeviceRecord.keptFrom(Math.min(clock.instant().getEpochSecond(), lastSigned));
    }

    private void index(String key, String jwt, DeviceRecord record) {
        long newest = Math.max(lastSigned, JwtStamps.issuedAt(jwt));
        lastSigned = newest;
        UserClaims user = record.user();
        put(new Entry(
                key,
                user.account().intern(),
                record.passwordHash(),
                DeviceRecord.hash(jwt),
                user.registered().issuedAt(),
                user.registered().expiresAt()));
    }

    private void put(Entry entry) {
        Entry before = byKey.put(entry.key, entry);
        if (!entry.passwordHash.isEmpty()) {
            byPasswordHash.put(entry.passwordHash, entry);
        }
        if (before != null && !before.passwordHash.equals(entry.passwordHash)) {
            byPasswordHash.remove(before.passwordHash);
        }
    }

    private void remove(String key) {
        byPasswordHash.remove(byKey.remove(key).passwordHash);
    }
}

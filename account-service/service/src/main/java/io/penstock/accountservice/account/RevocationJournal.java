package io.penstock.accountservice.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.GroupEntity;
import io.penstock.accountservice.store.Groups;
import io.penstock.accountservice.store.Locks;
import io.penstock.accountservice.store.RevocationEvent;
import io.penstock.accountservice.store.Revocations;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * A second copy of the revocation log, outside the database: one JSON object a line, forced to disk.
 *
 * <p>A database restored from an older backup has forgotten the latest revocations. At start they are taken from here, so that
 * a restore does not let revoked users back in. With the keys in the database there is a file only if one is configured.
 * Each replica then needs a file of its own.
 *
 * <p>The file also lists removed tenant-held keys, because their removal leaves no trace in the key store.
 */
@ApplicationScoped
public class RevocationJournal {
    private static final Logger LOG = Logger.getLogger(RevocationJournal.class);

    /** The name of the file in a key folder. */
    public static final String FILE_NAME = "revocations.log";

    /** The file that is merged at start. It may be that of an imported key folder, which is not written. */
    private final Optional<Path> file;

    private final Optional<LineLog> log;
    private final Accounts accounts;
    private final Revocations revocations;
    private final Locks locks;
    private final ObjectMapper json;
    private final Groups groups;
    private final CalloutService callouts;

    RevocationJournal(
            ServiceConfig config,
            Accounts accounts,
            Revocations revocations,
            Locks locks,
            ObjectMapper json,
            Groups groups,
            CalloutService callouts) {
        ServiceConfig.Keystore keystore = config.keystore();
        this.file = keystore.revocationJournal().or(() -> keystore.dir().map(dir -> dir.resolve(FILE_NAME)));
        boolean written =
                keystore.revocationJournal().isPresent() || keystore.store() == ServiceConfig.Keystore.Store.FOLDER;
        this.log = file.filter(_ -> written).map(one -> new LineLog(one, (path, channel) -> channel.force(true)));
        this.accounts = accounts;
        this.revocations = revocations;
        this.locks = locks;
        this.json = json;
        this.groups = groups;
        this.callouts = callouts;
    }

    /** A line of the file. */
    private sealed interface Line {}

    private record KeyRemoval(String accountId, String removedGroup) implements Line {
        static KeyRemoval of(GroupEntity group) {
            return new KeyRemoval(group.accountId, group.groupId);
        }
    }

    private record Entry(
            String accountId,
            String userPublicKey,
            RevocationEvent.Kind kind,
            long revokedAt,
            String reason,
            String actor,
            Instant createdAt)
            implements Line {

        static Entry of(RevocationEvent event) {
            return new Entry(
                    event.accountId,
                    event.userPublicKey,
                    event.kind,
                    event.revokedAt,
                    event.reason,
                    event.actor,
                    event.createdAt);
        }

        RevocationEvent toEvent() {
            RevocationEvent event = new RevocationEvent();
            event.accountId = accountId;
            event.userPublicKey = userPublicKey;
            event.kind = kind;
            event.revokedAt = revokedAt;
            event.reason = reason;
            event.actor = actor;
            event.createdAt = createdAt;
            return event;
        }
    }

    /** Notes an entry that the database has. */
    void append(RevocationEvent event) {
        write(List.of(Entry.of(event)));
    }

    void appendKeyRemoval(GroupEntity group) {
        write(List.of(KeyRemoval.of(group)));
    }

    /** Makes both copies equal; returns how many entries the database had lost. Runs at start. */
    public int reconcile() {
        if (file.isEmpty()) {
            return 0;
        }
        List<Line> here = read(file.get());
        int restored = Transaction.call(() -> {
            locks.exclusive("revocation-journal");
            Set<Line> there = new LinkedHashSet<>(stored());
            List<Entry> lost = here.stream()
                    .filter(line -> line instanceof Entry && !there.contains(line))
                    .map(Entry.class::cast)
                    .distinct()
                    .sorted(Comparator.comparing(Entry::createdAt))
                    .toList();
            int count = 0;
            for (Entry entry : lost) {
                count += restore(entry) ? 1 : 0;
            }
            for (Line line : here) {
                if (line instanceof KeyRemoval removal && !there.contains(removal)) {
                    count += removeAgain(removal) ? 1 : 0;
                }
            }
            there.removeAll(new HashSet<>(here));
            write(new ArrayList<>(there));
            return count;
        });
        if (restored > 0) {
            LOG.warnf("the database had lost %d revocations, as after a restore; they are in force again", restored);
        }
        return restored;
    }

    /** The whole log in the form of the file; call in a transaction. */
    public byte[] export() {
        return lines(stored()).stream()
                .map(line -> line + "\n")
                .collect(Collectors.joining())
                .getBytes(UTF_8);
    }

    private List<Line> stored() {
        return Stream.<Line>concat(
                        revocations.list("order by id").stream().map(Entry::of),
                        groups.withRemovedTenantKey().stream().map(KeyRemoval::of))
                .toList();
    }

    private boolean removeAgain(KeyRemoval removal) {
        Optional<AccountEntity> account = accounts.lock(removal.accountId());
        Optional<GroupEntity> revived =
                groups.ofAccount(removal.accountId(), removal.removedGroup()).filter(GroupEntity::hasLiveTenantKey);
        revived.ifPresent(group -> {
            group.tenantKeyRemoved = true;
            account.orElseThrow().revision++;
        });
        return revived.isPresent();
    }

    private boolean restore(Entry entry) {
        AccountEntity account = accounts.lock(entry.accountId()).orElse(null);
        if (account == null) {
            LOG.warnf(
                    "a revocation in the journal is of account %s, which the database does not know",
                    entry.accountId());
            return false;
        }
        if (revocations
                .latest(entry.accountId(), entry.userPublicKey())
                .filter(latest -> supersedes(latest, entry))
                .isPresent()) {
            return false;
        }
        RevocationEvent event = entry.toEvent();
        revocations.persist(event);
        callouts.afterRevocation(account, event);
        account.revision++;
        return true;
    }

    /** Another replica's journal may have restored a later entry first. An older one counts only if it voids more tokens. */
    private static boolean supersedes(RevocationEvent latest, Entry entry) {
        boolean voidsMore = entry.kind() == RevocationEvent.Kind.REVOKED && entry.revokedAt() > latest.revokedAt;
        return latest.createdAt.isAfter(entry.createdAt()) && !voidsMore;
    }

    private List<Line> read(Path file) {
        if (!Files.exists(file)) {
            return List.of();
        }
        List<Line> entries = new ArrayList<>();
        try {
            for (String line : Files.readAllLines(file)) {
                Line entry = parse(line);
                if (entry != null) {
                    entries.add(entry);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the revocation journal " + file + " cannot be read", e);
        }
        return entries;
    }

    /** A line cut off by a crash was never acknowledged from here: the database has it. */
    private Line parse(String line) {
        try {
            if (line.isBlank()) {
                return null;
            }
            JsonNode fields = json.readTree(line);
            return fields.has("removed_group")
                    ? json.treeToValue(fields, KeyRemoval.class)
                    : json.treeToValue(fields, Entry.class);
        } catch (JsonProcessingException e) {
            LOG.warnf("skipped a damaged line of %s", file.orElseThrow());
            return null;
        }
    }

    private void write(List<Line> entries) {
        try {
            if (log.isPresent()) {
                log.get().append(lines(entries));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the revocation journal " + file.orElseThrow() + " cannot be written", e);
        }
    }

    private List<String> lines(List<Line> entries) {
        return entries.stream().map(entry -> json.valueToTree(entry).toString()).toList();
    }
}

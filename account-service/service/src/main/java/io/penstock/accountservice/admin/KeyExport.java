package io.penstock.accountservice.admin;

import io.penstock.accountservice.account.RevocationJournal;
import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.accountservice.custody.Custody;
import io.penstock.accountservice.custody.SealedStore;
import io.penstock.accountservice.operator.SystemAccount;
import io.penstock.statement.Statement;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The key store as the files of a key folder, for a backup. All keys stay wrapped. */
@ApplicationScoped
public class KeyExport {
    private static final int OWNERS = 200;

    private final Custody custody;
    private final RevocationJournal journal;
    private final AuditLog audit;
    private final ServiceConfig config;

    KeyExport(Custody custody, RevocationJournal journal, AuditLog audit, ServiceConfig config) {
        this.custody = custody;
        this.journal = journal;
        this.audit = audit;
        this.config = config;
    }

    /** @param content base64 */
    public record File(String path, String content) {}

    public record Page(String store, String wrapping, List<File> files, String nextAfter) {}

    Page after(Statement statement, String after) {
        return Transaction.call(() -> {
            SealedStore store = custody.store();
            List<String> owners = store.owners(after, OWNERS);
            List<File> files = new ArrayList<>();
            for (String owner : owners) {
                for (String name : store.names(owner)) {
                    store.read(owner, name).ifPresent(entry -> files.add(file(owner + "/" + name, entry)));
                }
            }
            boolean last = owners.size() < OWNERS;
            if (last) {
                files.add(file(RevocationJournal.FILE_NAME, journal.export()));
            }
            audit.append(
                    statement, "keys.exported", SystemAccount.OWNER, Map.of("owners", owners.size(), "after", after));
            return new Page(
                    name(config.keystore().store()),
                    name(config.keystore().wrapping()),
                    files,
                    last ? null : owners.getLast());
        });
    }

    static String name(Enum<?> setting) {
        return setting.name().toLowerCase(Locale.ROOT);
    }

    private static File file(String path, byte[] content) {
        return new File(path, Base64.getEncoder().encodeToString(content));
    }
}

package io.penstock.controlplane.provisioning.sharing;

import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.List;

/** All exports and imports of an account: those that its users made, then those of stream shares. Runs in its caller's transaction. */
@ApplicationScoped
public class AccountSharing {
    private final ExportRepository exports;
    private final ImportRepository imports;
    private final StreamShareRepository streamShares;

    AccountSharing(ExportRepository exports, ImportRepository imports, StreamShareRepository streamShares) {
        this.exports = exports;
        this.imports = imports;
        this.streamShares = streamShares;
    }

    public List<ExportEntity> exports(String accountId) {
        List<ExportEntity> all = new ArrayList<>(exports.ofAccount(accountId));
        streamShares
                .list("accountId = ?1 order by id", accountId)
                .forEach(share -> all.addAll(StreamShareSubjects.exports(share)));
        return all;
    }

    public List<ImportEntity> imports(String accountId) {
        List<ImportEntity> all = new ArrayList<>(imports.ofAccount(accountId));
        streamShares
                .list("importerAccountId = ?1 order by id", accountId)
                .forEach(share -> all.addAll(StreamShareSubjects.imports(share)));
        return all;
    }
}

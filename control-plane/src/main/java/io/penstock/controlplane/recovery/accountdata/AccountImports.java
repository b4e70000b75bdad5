package io.penstock.controlplane.recovery.accountdata;

import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamBackups;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.region.RegionHealth;
import io.penstock.controlplane.delivery.connector.ConnectorRows;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.recovery.accountdata.AccountDataResource.AccountImport;
import io.penstock.controlplane.recovery.accountdata.ImportReport.Result;
import io.penstock.controlplane.recovery.accountdata.ImportRules.Step;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.streams.stream.StreamOpened;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.snapshot.RestorePause;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.ZipException;

/** Imports an export while it is uploaded. A stream that the broker refuses does not stop the others. */
@ApplicationScoped
class AccountImports {
    private static final Integer NAME_TAKEN = 10130;

    private final AccountAccess access;
    private final StreamAccess streams;
    private final StreamBackups backups;
    private final JetStream jetStream;
    private final ConnectorRows connectors;
    private final Caller caller;
    private final Audit audit;
    private final BrokerAudit brokerAudit;
    private final Event<StreamOpened> opened;

    AccountImports(
            AccountAccess access,
            StreamAccess streams,
            StreamBackups backups,
            JetStream jetStream,
            ConnectorRows connectors,
            Caller caller,
            Audit audit,
            BrokerAudit brokerAudit,
            Event<StreamOpened> opened) {
        this.access = access;
        this.streams = streams;
        this.backups = backups;
        this.jetStream = jetStream;
        this.connectors = connectors;
        this.caller = caller;
        this.audit = audit;
        this.brokerAudit = brokerAudit;
        this.opened = opened;
    }

    /** Unless every stream arrives, the problem's parameter {@code streams} says what it has done. */
    AccountImport run(String orgId, ImportRules.Target target, InputStream upload) {
        String account = target.account();
        ExportReader file = open(upload);
        Manifest manifest = file.manifest();
        access.require(account, (scope, _) -> DataRights.requireWrite(scope, manifest.streams()));
        StreamAccess.Inventory inventory = streams.inventory(orgId, account);
        if (!inventory.missingRegions().isEmpty()) {
            throw RegionHealth.away(
                    inventory.missingRegions(), "The names of its streams are not known. Try again when it is back.");
        }
        ImportRules rules = new ImportRules(manifest, target, inventory);
        ImportReport report = new ImportReport(manifest);
        try {
            importAll(account, file, rules, report);
            report.requireComplete();
            report.resume(stream -> resume(account, stream));
        } catch (ProblemException stopped) {
            audit(account, manifest, report, stopped.getMessage());
            throw stopped.param("streams", report.view().streams());
        }
        audit(account, manifest, report, null);
        return report.view();
    }

    private void resume(String account, StreamInfo paused) {
        JetStream api = jetStream.of(paused);
        JetStream.ifThere(() -> api.stream(account, paused.name()))
                .ifPresent(
                        now -> api.ensure(account, "STREAM.UPDATE." + now.name(), RestorePause.resumed(now.config())));
    }

    private static ExportReader open(InputStream upload) {
        try {
            return new ExportReader(upload);
        } catch (IOException unreadable) {
            throw damaged(unreadable, "Upload an account's export as it was downloaded, without unpacking it.");
        }
    }

    private void importAll(String account, ExportReader file, ImportRules rules, ImportReport report) {
        try {
            for (Optional<ExportReader.Stream> next = file.next(); next.isPresent(); next = file.next()) {
                ExportReader.Stream stream = next.get();
                String name = stream.entry().name();
                switch (rules.decide(stream)) {
                    case Step.Skip skip -> report.absent(name, Result.SKIPPED, skip.reason());
                    case Step.Done done ->
                        report.present(
                                name,
                                Result.ALREADY_IMPORTED,
                                done.stream(),
                                rules.notesOnEarlier(stream, done.stream()));
                    case Step.Restore step -> {
                        try {
                            StreamInfo made = restore(account, file, stream.entry(), step);
                            report.present(name, Result.IMPORTED, made, rules.notes(stream, made));
                            announce(account, name, file.manifest(), made);
                        } catch (RefusedException refused) {
                            note(report, name, refused.problem);
                        }
                    }
                }
            }
            report.end();
        } catch (IOException unreadable) {
            throw damaged(unreadable, "The streams that arrived whole stay. Import the whole file to add the others.");
        }
    }

    /** The broker's failure with one stream, as opposed to a failure of the upload. */
    private static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        private final ProblemException problem;

        RefusedException(ProblemException problem) {
            super(problem);
            this.problem = problem;
        }
    }

    private static <T> T ofBroker(Supplier<T> call) throws RefusedException {
        try {
            return call.get();
        } catch (ProblemException problem) {
            throw new RefusedException(problem);
        }
    }

    private StreamInfo restore(String account, ExportReader file, Manifest.Entry entry, Step.Restore step)
            throws IOException, RefusedException {
        List<String> own = access.require(account, (scope, _) -> connectors.idsOf(scope, account, entry.name()));
        boolean sameAccount = file.manifest().account().equals(account);
        StreamBackups.Readers readers = new StreamBackups.Readers(
                own,
                entry.copied() && sameAccount,
                /* beside= */ false,
                /* uploaded= */ true,
                sameAccount ? List.of() : entry.copies());
        // The node waits only 5 s for the first piece.
        byte[] piece = file.piece();
        try (StreamBackups.Restore restore =
                ofBroker(() -> backups.restore(account, step.region(), step.config(), readers))) {
            for (; piece.length > 0; piece = file.piece()) {
                byte[] next = piece;
                ofBroker(() -> {
                    restore.write(next);
                    return null;
                });
            }
            return ofBroker(restore::finish);
        }
    }

    /** A broker that does not answer ends the import. */
    private static void note(ImportReport report, String name, ProblemException problem) {
        if (NAME_TAKEN.equals(problem.params().get("err_code"))) {
            report.absent(
                    name, Result.SKIPPED, "The account has another stream of this name, which was left as it is.");
        } else if (problem.code().status() < 500) {
            report.absent(name, Result.FAILED, problem.getMessage());
        } else {
            report.absent(name, Result.FAILED, "The broker did not confirm it. Import the file again.");
            throw problem;
        }
    }

    private void announce(String account, String name, Manifest manifest, StreamInfo made) {
        StreamKind kind = StreamKind.of(name);
        Map<String, String> details = Map.of("export", manifest.id(), "messages", made.messagesText());
        brokerAudit.around(account, kind.noun() + ".imported", kind.path(account, name), details, () -> made);
        opened.fire(new StreamOpened(account, name, false));
    }

    /** @param stopped why the import is incomplete, or null */
    private void audit(String account, Manifest manifest, ImportReport report, String stopped) {
        Map<String, Object> details = report.counts();
        details.put("export", manifest.id());
        if (stopped != null) {
            details.put("reason", stopped);
        }
        String path = "/v1/accounts/" + account;
        caller.onResource(account, scope -> {
            if (stopped == null) {
                audit.success(scope, "account.imported", path, details);
            } else {
                audit.failure(scope, "account.imported", path, details);
            }
            return null;
        });
    }

    private static ProblemException damaged(IOException cause, String remedy) {
        String what = cause instanceof ZipException ? "cannot be read: " + cause.getMessage() : "did not arrive whole";
        return ProblemException.of(ErrorCode.VALIDATION_FAILED, "The file " + what + ". " + remedy);
    }
}

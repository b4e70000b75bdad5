package io.penstock.controlplane.recovery.accountdata;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamBackups;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.streams.message.StreamedAnswer;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.transfer.Transfer;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.snapshot.CopyCheck;
import io.penstock.support.snapshot.CopyHolds;
import io.penstock.support.snapshot.CopyOrder;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Sends an export as the answer to a request. */
@ApplicationScoped
class AccountExports {
    private static final String ACTION = "account.exported";
    private static final int PIECE_BYTES = 64 << 10;
    private static final DateTimeFormatter FILE_TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final AccountAccess access;
    private final StreamAccess streams;
    private final StreamBackups backups;
    private final JetStream jetStream;
    private final Caller caller;
    private final Audit audit;
    private final Clock clock;

    AccountExports(
            AccountAccess access,
            StreamAccess streams,
            StreamBackups backups,
            JetStream jetStream,
            Caller caller,
            Audit audit,
            Clock clock) {
        this.access = access;
        this.streams = streams;
        this.backups = backups;
        this.jetStream = jetStream;
        this.caller = caller;
        this.audit = audit;
        this.clock = clock;
    }

    /** The infos of a stream's consumers; none if it is gone. */
    List<JsonNode> consumers(String account, String stream) {
        return JetStream.ifThere(() -> jetStream.consumers(account, stream)).orElse(List.of()).stream()
                .<JsonNode>map(ConsumerInfo::json)
                .toList();
    }

    /** Once the answer has begun, a failure can only cut it. The audit log then has the reason. */
    void send(String orgId, String account, ExportPlan plan, RoutingContext routing) {
        Instant now = clock.instant();
        String path = "/v1/accounts/" + account;
        String name = access.require(account, (scope, row) -> {
            audit.success(
                    scope,
                    ACTION,
                    path,
                    Map.of("name", row.name, "streams", plan.parts().size(), "size", plan.bytes()));
            return row.name;
        });
        Manifest manifest = new Manifest(account, now.toString(), plan.entries());
        String file = StreamedAnswer.attachment(name + "-" + FILE_TIME.format(now) + ".zip");
        Map<String, String> headers = Map.of("Content-Type", "application/zip", "Content-Disposition", file);
        Download download = new Download(routing, headers);
        try {
            ExportWriter writer =
                    new ExportWriter(new BufferedOutputStream(download, PIECE_BYTES), manifest.toJson(plan.leftOut()));
            try (CopyHolds holds = new CopyHolds(plan.order().held(), (info, body) -> askLeader(account, info, body))) {
                writer.finish(writeStreams(orgId, account, plan, holds, writer));
            }
            download.end();
        } catch (IOException | ProblemException failed) {
            String reason = String.valueOf(failed.getMessage());
            caller.onResource(account, scope -> {
                audit.failure(scope, ACTION, path, Map.of("name", name, "reason", reason));
                return null;
            });
            if (!download.hasBegun()) {
                throw ProblemException.of(ErrorCode.UNAVAILABLE, "The export failed. " + reason);
            }
        } finally {
            download.cutUnlessEnded();
        }
    }

    private JsonNode askLeader(String account, JsonNode info, ObjectNode body) throws IOException {
        StreamInfo stream = new StreamInfo(info);
        try {
            return jetStream.of(stream).ensure(account, "STREAM.SNAPSHOT." + stream.name(), body);
        } catch (ProblemException refused) {
            throw new IOException(refused);
        }
    }

    /** Returns the names of the streams that were deleted before their turn. */
    private List<String> writeStreams(
            String orgId, String account, ExportPlan plan, CopyHolds holds, ExportWriter writer) throws IOException {
        List<String> deleted = new ArrayList<>();
        CopyOrder order = plan.order();
        CopyCheck check = new CopyCheck();
        check.listed(List.of(CopyOrder.ONE_ACCOUNT), order);
        for (ExportPlan.Part part : plan.parts()) {
            try {
                Optional<StreamAccess.Found> present =
                        streams.living(orgId, account, part.stream().name());
                JsonNode planned = part.stream().json();
                Optional<CopyOrder.StreamId> id =
                        present.map(found -> order.id(found.info().json()));
                if (!id.equals(Optional.of(order.id(planned)))) {
                    check.gone(order.id(planned));
                }
                if (present.isEmpty()) {
                    deleted.add(part.entry().name());
                    continue;
                }
                ObjectNode config = plan.config(part, present.get());
                order.republishersTo(planned).forEach(holds::add);
                backups.backUp(account, present.get().info(), state -> {
                    check.copied(id.orElseThrow(), state, holds.release(planned));
                    order.lastFedBy(planned).forEach(holds::feedersCopied);
                    return writer.begin(part.entry(), config, state);
                });
            } catch (IOException | ProblemException failed) {
                throw new IOException("At stream " + part.stream().name() + ": " + failed.getMessage(), failed);
            }
        }
        requireEveryJob(
                check, plan.orderOf(streams.inventory(orgId, account), name -> consumersAsKnown(account, name)));
        return deleted;
    }

    /** A stream that has lost its leader since its copy must not fail the export. Its earlier links still count. */
    private List<JsonNode> consumersAsKnown(String account, String stream) {
        try {
            return consumers(account, stream);
        } catch (ProblemException _) {
            return List.of();
        }
    }

    private static void requireEveryJob(CopyCheck check, CopyOrder now) throws IOException {
        check.listed(List.of(CopyOrder.ONE_ACCOUNT), now);
        check.finished(CopyOrder.ONE_ACCOUNT);
        List<CopyOrder.Link> risks = check.risks(List.of(CopyOrder.ONE_ACCOUNT));
        if (!risks.isEmpty()) {
            throw new IOException("The file is incomplete: " + risks.getFirst().risk() + ". Export again.");
        }
    }

    /** Begins the answer with the first piece, so that an earlier failure can still be answered with its reason. */
    private static final class Download extends OutputStream {
        private final RoutingContext routing;
        private final Map<String, String> headers;
        private final Transfer transfer;
        private final Pace pace = new Pace();
        private StreamedAnswer answer;

        Download(RoutingContext routing, Map<String, String> headers) {
            this.routing = routing;
            this.headers = headers;
            this.transfer = Transfer.of(routing);
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            if (!hasBegun()) {
                transfer.answered();
                answer = new StreamedAnswer(routing, headers);
            }
            long began = Pace.clientNanos(transfer);
            if (!answer.write(Arrays.copyOfRange(bytes, offset, offset + length))) {
                // This throws the reason if the account may transfer no more.
                transfer.answered();
                throw ProblemException.of(ErrorCode.UNAVAILABLE, "The client is gone or has stopped reading.");
            }
            pace.count(Pace.clientNanos(transfer) - began, length);
        }

        boolean hasBegun() {
            return answer != null;
        }

        void end() {
            answer.end(new byte[0]);
        }

        void cutUnlessEnded() {
            if (hasBegun()) {
                answer.close();
            }
        }
    }
}

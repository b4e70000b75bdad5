package io.penstock.controlplane.provisioning.sharing;

import io.penstock.protocol.text.StreamBirth;
import io.penstock.support.web.Etags;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The subjects, exports and imports of a stream share. The target gets no subject of the ordinary JetStream API: its requests arrive
 * below {@code $JS.API.CONSUMER.SHARED}, where the broker allows only what a mirror needs. Pure.
 */
final class StreamShareSubjects {
    private StreamShareSubjects() {}

    static StreamShareResource.ExternalStream external(StreamShareEntity share) {
        // JetStream does not receive imported messages below $JS, so the deliveries lie outside of it.
        return new StreamShareResource.ExternalStream(
                "$JS.SHARE." + token(share) + ".API", "$SHARE." + token(share) + ".DELIVER");
    }

    static String requests(StreamShareEntity share) {
        return "$JS.API.CONSUMER.SHARED." + share.stream + "." + token(share) + ".>";
    }

    static String deliveries(StreamShareEntity share) {
        return external(share).deliver() + ".>";
    }

    /** Never stored. */
    static List<ExportEntity> exports(StreamShareEntity share) {
        ExportEntity requests = export(share, "service", requests(share));
        if (share.streamBirth != null || share.streamGone) {
            requests.description =
                    StreamBirth.description(Objects.requireNonNullElse(share.streamBirth, StreamBirth.NONE));
        }
        return List.of(requests, export(share, "stream", deliveries(share)));
    }

    /** Never stored. */
    static List<ImportEntity> imports(StreamShareEntity share) {
        ImportEntity requests = imported(share, "service", requests(share), share.apiToken);
        requests.localSubject = external(share).api() + ".CONSUMER.>";
        return List.of(requests, imported(share, "stream", deliveries(share), share.deliverToken));
    }

    /** The same for every share of a stream to one target, so that its mirrors go on when it is shared again. */
    private static String token(StreamShareEntity share) {
        String parties = share.exporterPublicKey + " " + share.targetPublicKey + " " + share.stream;
        return HexFormat.of().formatHex(Etags.sha256(parties.getBytes(StandardCharsets.UTF_8)), 0, 12);
    }

    private static ExportEntity export(StreamShareEntity share, String type, String subject) {
        ExportEntity row = new ExportEntity();
        row.id = share.id + "-" + type;
        row.name = row.id;
        row.type = type;
        row.subject = subject;
        row.description = "";
        row.responseType = "service".equals(type) ? "singleton" : null;
        row.tokenRequired = true;
        // Voids the activations of earlier shares with the same subjects.
        row.revocations = Map.of(share.targetPublicKey, share.createdAt.getEpochSecond() - 1);
        return row;
    }

    private static ImportEntity imported(StreamShareEntity share, String type, String subject, String token) {
        ImportEntity row = new ImportEntity();
        row.id = share.id + "-" + type;
        row.name = row.id;
        row.type = type;
        row.subject = subject;
        row.remotePublicKey = share.exporterPublicKey;
        row.ownToken = token;
        return row;
    }
}

package io.penstock.broker.leafnode;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.AuthResult;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.Identity;
import io.penstock.broker.ServerIdentity;
import io.penstock.broker.UserLimits;
import io.penstock.broker.leaf.LeafCompression;
import io.penstock.broker.leaf.LeafJson;
import io.penstock.broker.leaf.LeafPeer;
import io.penstock.broker.leaf.LeafRemote;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.SubjectPermission;
import io.penstock.broker.route.CompressionMode;
import io.penstock.protocol.Subjects;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** The handshake of a link that this node dialled; {@link AcceptHandshake} shows the steps. */
final class DialHandshake implements Handshake {
    /** Each step may take the remote's {@code first_info_timeout}. */
    private static final int STEPS = 2;

    private final LeafContext context;
    private final DialAttempt attempt;
    private Stage stage = Stage.DIALLED;
    private CompressionMode compression = CompressionMode.OFF;

    private enum Stage {
        /** The first INFO is awaited. */
        DIALLED,
        /** TLS is under way. */
        ENCRYPTING,
        /** The first compressed INFO is awaited. */
        COMPRESSING,
        /** The INFO with the permissions is awaited. */
        LOGGING_IN,
        /** The handshake is over. */
        OPEN
    }

    DialHandshake(LeafContext context, DialAttempt attempt) {
        this.context = context;
        this.attempt = attempt;
    }

    @Override
    public Duration start(LeafConnection link) {
        return attempt.remote.firstInfoTimeout().multipliedBy(STEPS);
    }

    @Override
    public void onInfo(LeafConnection link, ObjectNode info) throws IOException {
        switch (stage) {
            case DIALLED -> greeted(link, info);
            case ENCRYPTING -> throw new IOException("INFO came before the TLS handshake ended");
            case COMPRESSING -> logIn(link, info);
            case LOGGING_IN -> {
                if (info.path("connect_info").asBoolean()) {
                    open(link, info);
                }
            }
            case OPEN -> discover(info);
        }
    }

    private void greeted(LeafConnection link, ObjectNode info) {
        if (info.path("client_id").asLong() == 0
                || !(info.has("leafnode_urls") || info.path("info_on_connect").asBoolean())) {
            attempt.failure = "that is not a leaf node port";
            link.close(ClosedReason.INCORRECT_PORT);
        } else if (link.isEncrypted()
                || attempt.url.webSocket()
                || !(attempt.asksForTls() || info.path("tls_required").asBoolean())) {
            negotiate(link, info);
        } else {
            stage = Stage.ENCRYPTING;
            attempt.encrypt(link.channel(), () -> encrypted(link, info));
        }
    }

    private void encrypted(LeafConnection link, ObjectNode info) {
        link.noteEncryption();
        if (link.session.parser.isInOperation()) {
            // Bytes from before the handshake must not become part of a line after it.
            link.close(ClosedReason.PROTOCOL_VIOLATION);
        } else {
            negotiate(link, info);
        }
    }

    private void negotiate(LeafConnection link, ObjectNode info) {
        LeafCompression wanted = attempt.url.webSocket() ? LeafCompression.OFF : attempt.remote.compression();
        LeafCompression agreed =
                wanted.with(CompressionMode.of(info.path("compression").asText("")));
        compression = agreed.mode();
        if (compression == CompressionMode.OFF) {
            logIn(link, info);
            return;
        }
        stage = Stage.COMPRESSING;
        link.send(LeafJson.line("INFO", context.describeServer().put("compression", compression.text())));
        link.compress(agreed);
    }

    private void logIn(LeafConnection link, ObjectNode info) {
        stage = Stage.LOGGING_IN;
        ServerIdentity server = context.identity();
        ObjectNode connect = context.describeServer()
                .put("name", server.name())
                .put("cluster", Objects.requireNonNullElse(server.cluster(), server.name()))
                .put("remote_account", attempt.account.name())
                .put("protocol", AcceptHandshake.PROTOCOL)
                .put(
                        "max_payload",
                        UserLimits.UNLIMITED
                                .within(attempt.account.limits(), context.options())
                                .maxPayload())
                .put("compress_mode", compression.text())
                .put("is_hub", attempt.remote.has(LeafRemote.Flag.HUB))
                .put("isolate", attempt.remote.has(LeafRemote.Flag.REQUEST_ISOLATION));
        attempt.remote
                .denyImports()
                .forEach(subject -> connect.withArrayProperty("deny_pub").add(Subjects.toUtf8(subject)));
        attempt.logIn(connect, info.path("nonce").asText(""));
        link.send(LeafJson.line("CONNECT", connect));
    }

    private void open(LeafConnection link, ObjectNode info) throws IOException {
        stage = Stage.OPEN;
        discover(info);
        LeafRemote remote = attempt.remote;
        SubjectPermission inbound = LeafJson.permission(info.path("import"));
        SubjectPermission outbound = LeafJson.permission(info.path("export"));
        LinkTerms terms = new LinkTerms(
                attempt.account,
                LeafPeer.ofInfo(info),
                LinkTerms.rules(
                        context, attempt.account, inbound, outbound, remote.denyImports(), remote.denyExports()),
                !remote.has(LeafRemote.Flag.HUB),
                remote.has(LeafRemote.Flag.ISOLATE) || context.leaves().isolate(),
                false,
                info.path("max_payload").asInt(),
                info.path("max_extra_headers").asInt());
        // The hub's permissions describe this node, and only deny_imports says what the hub may publish here.
        Permissions ofHub =
                new Permissions(new SubjectPermission(List.of(), remote.denyImports()), SubjectPermission.ALL, null);
        AuthResult.Accepted login =
                new AuthResult.Accepted(attempt.account, Identity.ANONYMOUS, ofHub, UserLimits.UNLIMITED);
        link.session.open(terms, login, () -> attempt.opened = Instant.now());
    }

    private void discover(ObjectNode info) {
        if (info.has("leafnode_urls")
                && !attempt.url.webSocket()
                && !attempt.remote.has(LeafRemote.Flag.IGNORE_DISCOVERED_SERVERS)) {
            attempt.discovered = LeafJson.texts(info.path("leafnode_urls"));
        }
    }

    @Override
    public void onConnect(LeafConnection link, byte[] bytes, int offset, int length) throws IOException {
        throw new IOException("a hub sends no CONNECT");
    }

    @Override
    public void onError(String text) {
        attempt.failure = text;
        attempt.delay = LeafErrors.delayAfter(text);
    }
}

package io.penstock.broker.leafnode;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.AuthResult;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.ServerIdentity;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.auth.LeafUsers;
import io.penstock.broker.client.ConnectJson;
import io.penstock.broker.client.TlsStart;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.leaf.LeafCompression;
import io.penstock.broker.leaf.LeafJson;
import io.penstock.broker.leaf.LeafListener;
import io.penstock.broker.leaf.LeafPeer;
import io.penstock.broker.leaf.ServerVersion;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.SubjectPermission;
import io.penstock.broker.route.CompressionMode;
import io.penstock.broker.route.RouteInfo;
import io.penstock.broker.transport.TlsContexts;
import io.penstock.protocol.Subjects;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The handshake of a link that the other side dialled.
 *
 * <pre>
 *   INFO                        →
 *                               ←   [TLS] [INFO with its compression]
 *   [INFO again, compressed]    →
 *                               ←   CONNECT
 *   INFO with the permissions   →
 * </pre>
 */
final class AcceptHandshake implements Handshake {
    /** The level of nats-server's protocol between servers that links speak. */
    static final int PROTOCOL = 3;

    private static final int MAX_DENIED = 1024;

    private final LeafContext context;
    private final LeafListener listener;

    /** Null for a link in the clear, and over WebSocket, which has its own TLS. */
    private final TlsContexts tls;

    private Stage stage = Stage.STARTING;

    private enum Stage {
        /** TLS is under way. */
        STARTING,
        /** INFO or CONNECT is awaited. */
        GREETED,
        /** Compression is agreed and CONNECT is awaited. */
        COMPRESSED,
        /** CONNECT has come. */
        CONNECTED
    }

    AcceptHandshake(LeafContext context, TlsContexts tls) {
        this.context = context;
        this.listener = context.leaves().listener();
        this.tls = tls;
    }

    @Override
    public Duration start(LeafConnection link) {
        Runnable greet = () -> link.send(
                LeafJson.line("INFO", info(link).put("nonce", link.info().nonce())));
        Runnable await = () -> stage = Stage.GREETED;
        if (tls == null) {
            greet.run();
            await.run();
            return listener.authorization().timeout();
        }
        TlsStart.begin(link, tls, false, greet, await);
        return listener.authorization().timeout().plus(tls.options().timeout());
    }

    /** S2 would wrap the WebSocket frames, which no proxy could read. */
    private LeafCompression offered(LeafConnection link) {
        return link.type() == ConnectionType.LEAFNODE_WS ? LeafCompression.OFF : listener.compression();
    }

    private ObjectNode info(LeafConnection link) {
        InetSocketAddress bound = (InetSocketAddress) link.channel().localAddress();
        ObjectNode info = context.describeServer()
                .put("server_name", context.identity().name())
                .put("proto", PROTOCOL)
                .put("host", listener.host())
                .put("port", bound.getPort())
                .put("auth_required", true)
                .put("tls_required", tls != null)
                .put("tls_verify", tls != null && tls.options().verify())
                .put("max_payload", context.options().maxPayload())
                .put("client_id", link.id())
                .put("cluster", context.identity().cluster())
                .put("compression", offered(link).mode().text())
                .put("info_on_connect", true)
                .put("api_lvl", ServerIdentity.API_LEVEL);
        // nats-server 2.10 takes an INFO without this list, empty or not, for that of a client port.
        ArrayNode urls = info.putArray("leafnode_urls");
        if (!listener.noAdvertise() && link.type() == ConnectionType.LEAFNODE) {
            context.urls().get().forEach(urls::add);
        }
        return info;
    }

    @Override
    public void urlsChanged(LeafConnection link) {
        if (link.isConnected() && !listener.noAdvertise()) {
            link.send(LeafJson.line("INFO", info(link)));
        }
    }

    @Override
    public void onInfo(LeafConnection link, ObjectNode info) throws IOException {
        if (stage == Stage.CONNECTED) {
            return;
        }
        LeafCompression agreed =
                offered(link).with(CompressionMode.of(info.path("compression").asText("")));
        if (stage != Stage.GREETED || agreed.mode() == CompressionMode.OFF) {
            throw new IOException("an INFO before CONNECT may only agree on compression, once");
        }
        stage = Stage.COMPRESSED;
        link.compress(agreed);
        link.send(LeafJson.line("INFO", info(link).put("nonce", link.info().nonce())));
    }

    @Override
    public void onConnect(LeafConnection link, byte[] bytes, int offset, int length) throws IOException {
        if (stage != Stage.GREETED && stage != Stage.COMPRESSED) {
            throw new IOException("CONNECT is out of place");
        }
        stage = Stage.CONNECTED;
        ObjectNode connect = LeafJson.read(bytes, offset, length);
        LeafPeer peer = LeafPeer.ofConnect(connect);
        ConnectRequest request = ConnectJson.read(bytes, offset, length);
        List<String> denied = LeafJson.texts(connect.path("deny_pub")).stream()
                .map(Subjects::fromUtf8)
                .toList();
        if (denied.size() > MAX_DENIED || !denied.stream().allMatch(Subjects::isValidPattern)) {
            throw new IOException("deny_pub must have at most " + MAX_DENIED + " valid subjects");
        }
        link.setRequest(request);
        if (request.language() != null) {
            link.fail(ClosedReason.INCORRECT_PORT, LeafErrors.CLIENT_AT_PORT);
        } else if (connect.hasNonNull("gateway")) {
            link.fail(ClosedReason.WRONG_GATEWAY, "Rejecting connection from a gateway on the leafnode port");
        } else {
            Wishes wishes = new Wishes(
                    peer,
                    denied,
                    connect.path("is_hub").asBoolean(),
                    connect.path("isolate").asBoolean(),
                    connect.path("max_payload").asInt(),
                    connect.path("max_extra_headers").asInt());
            link.session.stopTimer();
            ReadPause pause = link.pauseInput();
            authenticate(
                    context,
                    link,
                    result -> link.lane.loop.execute(() -> {
                        authenticated(link, wishes, result);
                        pause.resume();
                    }));
        }
    }

    /** What CONNECT asks for besides the login. */
    private record Wishes(
            LeafPeer peer, List<String> denied, boolean hub, boolean isolate, int maxPayload, int extraHeaders) {}

    /** Asks who the other side is, by the configuration in force. */
    static void authenticate(LeafContext context, LeafConnection link, Consumer<AuthResult> answer) {
        LeafUsers.authenticate(
                context.leaves().listener().authorization(),
                context.clients().access().authenticator(),
                context.accounts(),
                link.request(),
                link.info(),
                answer);
    }

    private void authenticated(LeafConnection link, Wishes wishes, AuthResult result) {
        if (link.isClosing()) {
            return;
        }
        if (result instanceof AuthResult.Rejected rejected) {
            if (rejected.reason() != ClosedReason.CONNECT_RATE_EXCEEDED) {
                context.clients().clients().authenticationFailed(link, rejected);
            }
            link.close(rejected.reason(), rejected.error());
        } else if (result instanceof AuthResult.Accepted login && !refuse(link, wishes.peer(), login)) {
            open(link, wishes, login);
        }
    }

    private boolean refuse(LeafConnection link, LeafPeer peer, AuthResult.Accepted login) {
        ServerVersion version = ServerVersion.parse(peer.version());
        if (login.identity().management()) {
            link.fail(ClosedReason.AUTHENTICATION_FAILURE, LeafErrors.MANAGEMENT);
        } else if (peer.cluster().contains(" ")) {
            link.fail(ClosedReason.PROTOCOL_VIOLATION, LeafErrors.CLUSTER_SPACES);
        } else if (peer.cluster().equals(context.identity().cluster())) {
            link.fail(ClosedReason.CLUSTER_NAMES_IDENTICAL, LeafErrors.SAME_CLUSTER);
        } else if (listener.minVersion() != null && (version == null || version.isBefore(listener.minVersion()))) {
            link.fail(ClosedReason.MINIMUM_VERSION_REQUIRED, LeafErrors.oldVersion(listener.minVersion()));
        }
        return link.isClosing();
    }

    private void open(LeafConnection link, Wishes wishes, AuthResult.Accepted login) {
        LocalAccount account = (LocalAccount) login.account();
        SubjectPermission publish = publishable(login.permissions());
        SubjectPermission subscribe = login.permissions().subscribe();
        LinkTerms terms = new LinkTerms(
                account,
                wishes.peer(),
                LinkTerms.rules(context, account, publish, subscribe, List.of(), wishes.denied()),
                wishes.hub(),
                wishes.isolate() || context.leaves().isolate(),
                true,
                wishes.maxPayload(),
                wishes.extraHeaders());
        link.session.open(terms, login, () -> {
            ObjectNode info = info(link).put("connect_info", true).put("remote_account", account.name());
            RouteInfo.subjects(info, "import", subscribe);
            RouteInfo.subjects(info, "export", publish);
            link.send(LeafJson.line("INFO", info));
        });
    }

    /** Replies are not tracked on a link, so a user that may only reply may publish nothing. */
    private static SubjectPermission publishable(Permissions permissions) {
        boolean nothing = permissions.publishRights().needsAllow()
                && permissions.publish().allow().isEmpty();
        return nothing ? new SubjectPermission(List.of(), List.of(">")) : permissions.publish();
    }
}

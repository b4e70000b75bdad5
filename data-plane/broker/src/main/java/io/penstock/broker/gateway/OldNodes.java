package io.penstock.broker.gateway;

import io.penstock.broker.region.GatewayInfo;
import io.penstock.broker.route.RouteParser;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The nodes of other regions that have turned out to run 0.5.1. That release greets as 0.6.0 does, but the broadcast that
 * its JetStream sends once a second lacks a field. A server id ends with its process, so an upgraded node is admitted
 * again. Any thread.
 */
final class OldNodes {
    private static final byte[] BROADCAST = "$JS.REGION.HEAD".getBytes(StandardCharsets.US_ASCII);

    private final Set<String> serverIds = ConcurrentHashMap.newKeySet();

    /** Looks at a message of the system account, and remembers its sender if the message shows 0.5.1. */
    boolean recognise(GatewayInfo sender, RouteParser message, byte[] bytes) {
        int subject = message.subjectOffset();
        if (!sender.release().equals(GatewayInfo.UNSTATED)
                || !Arrays.equals(bytes, subject, subject + message.subjectLength(), BROADCAST, 0, BROADCAST.length)) {
            return false;
        }
        String body = new String(bytes, message.contentOffset(), message.contentLength(), StandardCharsets.UTF_8);
        // A broadcast that names another region came from a leaf node of the sender.
        boolean old = body.startsWith("{\"region\":\"" + sender.region() + "\",\"end\":")
                && !body.contains("\"recordsSupersession\":");
        if (old) {
            serverIds.add(sender.serverId());
        }
        return old;
    }

    /** The INFO, corrected by what its sender has shown. */
    GatewayInfo correct(GatewayInfo info) {
        return serverIds.contains(info.serverId()) ? info.asTooOld() : info;
    }
}

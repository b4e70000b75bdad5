package io.penstock.broker.mqtt;

import io.netty.buffer.ByteBufUtil;
import io.penstock.broker.Identity;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Gives each tenant-signed user client ids of their own, so that none can take over another's session or a device's. */
final class ClientIds {
    private ClientIds() {}

    /** Returns {@code ~OWNER~ID} for a tenant-signed user, and the given id for any other. Sessions are stored under it. */
    static String of(Identity user, String given) {
        if (!user.tenantSigned()) {
            return given;
        }
        String id = "~" + URLEncoder.encode(owner(user), StandardCharsets.UTF_8) + "~" + given;
        if (ByteBufUtil.utf8Bytes(id) > ConnectPacket.MAX_CLIENT_ID_BYTES) {
            throw new PacketException(
                    Reason.CLIENT_ID_INVALID,
                    "the user's name and the client id together exceed " + ConnectPacket.MAX_CLIENT_ID_BYTES
                            + " bytes");
        }
        return id;
    }

    /** The user's name, or else their key. */
    private static String owner(Identity user) {
        return user.nameTag() == null || user.nameTag().isEmpty() ? user.user() : user.nameTag();
    }

    /** A callout's user has a new key at each login, so without a name nobody could resume its session. */
    static void requireLastingOwner(Identity user) {
        if (user.tenantSigned()
                && user.grant() != null
                && owner(user).equals(user.grant().user().subject())) {
            throw new PacketException(
                    Reason.NOT_AUTHORIZED, "a persistent session needs a lasting name in the auth callout's user JWT");
        }
    }
}

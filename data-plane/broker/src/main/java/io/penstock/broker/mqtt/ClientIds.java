package io.penstock.broker.mqtt;

import io.netty.buffer.ByteBufUtil;
import io.penstock.broker.Connection;
import io.penstock.broker.Identity;
import io.penstock.broker.mqtt.port.UserName;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.claims.UserClaims;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Tells whose session a client asks for. Each tenant-signed user has client ids of their own. */
final class ClientIds {
    /** Marks a name that is another user's key. No encoded name has a colon. */
    private static final String NAME_MARK = "name:";

    private static final Pattern OWNED = Pattern.compile("~(" + NAME_MARK + ")?[\\w.*%+-]+~");
    /** Release 0.4.0 kept the sessions of all nameless callout users under this prefix. */
    private static final String OWNERLESS = "~~";

    private ClientIds() {}

    /** Returns {@code ~OWNER~ID} for a tenant-signed user, and the given id for any other. Sessions are stored under it. */
    static String of(Identity user, String given) {
        if (!user.tenantSigned()) {
            return given;
        }
        String owner = owner(user);
        String mark = !owner.equals(key(user)) && NKeys.isPublicKey(KeyType.USER, owner) ? NAME_MARK : "";
        String id = "~" + mark + URLEncoder.encode(owner, StandardCharsets.UTF_8) + "~" + given;
        if (ByteBufUtil.utf8Bytes(id) > ConnectPacket.MAX_CLIENT_ID_BYTES) {
            throw new PacketException(
                    Reason.CLIENT_ID_INVALID,
                    "the user's name and the client id together exceed " + ConnectPacket.MAX_CLIENT_ID_BYTES
                            + " bytes");
        }
        return id;
    }

    /** A tenant-signed user needs none, because its name is part of its client ids. */
    static UserName userName(Identity user) {
        if (user.tenantSigned() || !hasLastingName(user)) {
            return UserName.UNKNOWN;
        }
        return new UserName(
                owner(user),
                user.tags().stream()
                        .filter(tag -> tag.startsWith(UserClaims.FORMER_NAME_TAG_PREFIX))
                        .map(tag -> tag.substring(UserClaims.FORMER_NAME_TAG_PREFIX.length()))
                        .toList());
    }

    /** A JWT's key changes in a rotation or at a callout's next login, and a configured token is nobody's name. */
    private static boolean hasLastingName(Identity user) {
        if (user.issuerKey() == null) {
            return user.user() != null && !user.user().equals(Identity.REDACTED);
        }
        return user.nameTag() != null
                && !user.nameTag().isEmpty()
                && (user.grant() == null || !user.nameTag().equals(key(user)));
    }

    /** Keeps other credentials out of tenant-signed users' sessions. One that may read everything can drain an ownerless one. */
    static void requireUnreserved(Connection connection, String given) {
        if (connection.identity().tenantSigned() || !connection.account().hasTenantKeys()) {
            return;
        }
        if (OWNED.matcher(given).lookingAt()) {
            throw new PacketException(
                    Reason.CLIENT_ID_INVALID, "client ids of the form ~NAME~ID belong to the users of your own keys");
        }
        if (given.startsWith(OWNERLESS) && !connection.permissions().canSubscribe(">", null)) {
            throw new PacketException(
                    Reason.CLIENT_ID_INVALID, "a client id that begins with ~~ needs the permission to subscribe to >");
        }
    }

    private static String key(Identity user) {
        return user.grant() == null ? user.user() : user.grant().user().subject();
    }

    /** The user's name, or else their key. */
    private static String owner(Identity user) {
        return user.nameTag() == null || user.nameTag().isEmpty() ? user.user() : user.nameTag();
    }

    /** A callout's user has a new key at each login, so without a name nobody could resume its session. */
    static void requireLastingOwner(Identity user) {
        if (user.tenantSigned() && user.grant() != null && owner(user).equals(key(user))) {
            throw new PacketException(
                    Reason.NOT_AUTHORIZED, "a persistent session needs a lasting name in the auth callout's user JWT");
        }
    }
}

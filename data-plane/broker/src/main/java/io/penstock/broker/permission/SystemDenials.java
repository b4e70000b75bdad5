package io.penstock.broker.permission;

import java.util.List;

/**
 * The subjects below {@code $SYS} that no user of a managed account may use, whatever its JWT says. Users may still ask
 * about themselves and their account, and hear its events.
 */
public final class SystemDenials {
    public static final String CALLOUT_REQUEST = "$SYS.REQ.USER.AUTH";
    public static final String CALLOUT_INBOX_PREFIX = "$SYS._INBOX.";

    public static final List<String> PUBLISH = List.of(
            "$SYS.ACCOUNT.>",
            "$SYS.SERVER.>",
            "$SYS.REQ.SERVER.*.KICK",
            "$SYS.REQ.SERVER.*.LDM",
            "$SYS.REQ.SERVER.*.RELOAD",
            "$SYS.REQ.ACCOUNT.*.CLAIMS.>",
            "$SYS.REQ.CLAIMS.>",
            "$SYS.DEBUG.>",
            CALLOUT_REQUEST,
            CALLOUT_INBOX_PREFIX + ">");

    public static final List<String> SUBSCRIBE = List.of("$SYS.REQ.>", CALLOUT_INBOX_PREFIX + ">", "$SYS.DEBUG.>");

    private SystemDenials() {}

    public static Permissions addTo(Permissions permissions) {
        return permissions.denying(PUBLISH, SUBSCRIBE);
    }
}

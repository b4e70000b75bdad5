package io.penstock.protocol;

import java.util.List;

/**
 * The subjects below {@code $SYS} that a tenant's users may not use. Users may still ask about themselves and their account,
 * and hear its events. A deny list has no exceptions, so these name what changes something or answers in the broker's place.
 */
public final class ClosedSubjects {
    public static final List<String> PUBLISH = List.of(
            "$SYS.ACCOUNT.>",
            "$SYS.SERVER.>",
            "$SYS.REQ.SERVER.*.KICK",
            "$SYS.REQ.SERVER.*.LDM",
            "$SYS.REQ.SERVER.*.RELOAD",
            "$SYS.REQ.ACCOUNT.*.CLAIMS.>",
            "$SYS.REQ.CLAIMS.>",
            "$SYS.DEBUG.>");

    public static final List<String> SUBSCRIBE = List.of("$SYS.REQ.>", "$SYS._INBOX.>", "$SYS.DEBUG.>");

    private ClosedSubjects() {}
}

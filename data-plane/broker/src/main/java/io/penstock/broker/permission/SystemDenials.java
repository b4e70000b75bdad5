package io.penstock.broker.permission;

import io.penstock.protocol.ClosedSubjects;
import java.util.List;
import java.util.stream.Stream;

/** What no user of a managed account may use, whatever its JWT says: the {@link ClosedSubjects} and those of auth callouts. */
public final class SystemDenials {
    public static final String CALLOUT_REQUEST = "$SYS.REQ.USER.AUTH";
    public static final String CALLOUT_INBOX_PREFIX = "$SYS._INBOX.";

    private static final List<String> PUBLISH = Stream.concat(
                    ClosedSubjects.PUBLISH.stream(), Stream.of(CALLOUT_REQUEST, CALLOUT_INBOX_PREFIX + ">"))
            .toList();

    private SystemDenials() {}

    public static Permissions addTo(Permissions permissions) {
        return permissions.denying(PUBLISH, ClosedSubjects.SUBSCRIBE);
    }
}

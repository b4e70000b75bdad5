package io.penstock.broker.account;

import io.penstock.broker.permission.Permissions;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.transport.Slice;

/** In a managed account, a schedule writes only where its publisher may publish, and reads only where it may subscribe. */
public final class ScheduleRights {
    private static final String PREFIX = "\nNats-Schedule-";
    private static final String TARGET = "Nats-Schedule-Target";
    private static final String SOURCE = "Nats-Schedule-Source";

    private ScheduleRights() {}

    /** Returns the name of a header whose subject is not permitted, or null. Allocates only for schedules. */
    public static String deniedHeader(Envelope message, Permissions permissions) {
        Slice headers = message.content().headers();
        if (headers.isEmpty() || !message.account().isManaged() || !hasPrefix(headers)) {
            return null;
        }
        for (String line : headers.text().split("\r\n")) {
            String subject = line.substring(line.indexOf(':') + 1).replaceFirst("^ +", "");
            if (subject.isEmpty()) {
                continue;
            }
            if (line.startsWith(TARGET + ":") && !permissions.canPublish(subject)) {
                return TARGET;
            }
            if (line.startsWith(SOURCE + ":") && !permissions.subscribeRights().allows(subject)) {
                return SOURCE;
            }
        }
        return null;
    }

    private static boolean hasPrefix(Slice headers) {
        for (int start = 0; start + PREFIX.length() < headers.length(); start++) {
            int matched = 0;
            while (matched < PREFIX.length() && headers.at(start + matched) == PREFIX.charAt(matched)) {
                matched++;
            }
            if (matched == PREFIX.length()) {
                return true;
            }
        }
        return false;
    }
}

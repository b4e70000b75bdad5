package io.penstock.broker.permission;

import io.penstock.broker.Management;
import io.penstock.broker.internal.AliasSubjects;
import io.penstock.broker.internal.Authority;
import java.util.List;

/** Tells the subjects on which clients get their replies from other subjects, and one client's inbox from many. */
final class Inboxes {
    /** The service's own clients have their inboxes below these well-known tokens, and users their aliases. */
    private static final List<String> OF_THE_SERVICE =
            List.of("_INBOX._connector.", Management.INBOX_PREFIX, AliasSubjects.START);

    private Inboxes() {}

    static boolean isInbox(String subject) {
        return subject.startsWith(Authority.INBOX_PREFIX) || subject.startsWith("_R_.") || subject.startsWith("_GR_.");
    }

    /** Whether the pattern stays within one client's inbox. Libraries put a random token right behind {@code _INBOX}. */
    static boolean isSingle(String pattern) {
        if (!pattern.startsWith(Authority.SHARED_INBOX_PREFIX)) {
            return false;
        }
        return !startsWithWildcard(pattern.substring(Authority.SHARED_INBOX_PREFIX.length()))
                && OF_THE_SERVICE.stream().noneMatch(pattern::startsWith);
    }

    static boolean startsWithWildcard(String pattern) {
        return pattern.equals(">") || pattern.equals("*") || pattern.startsWith("*.");
    }
}

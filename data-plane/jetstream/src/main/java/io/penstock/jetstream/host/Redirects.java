package io.penstock.jetstream.host;

import io.penstock.jetstream.account.FormerNames;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.consumer.ack.AckSubject;
import io.penstock.jetstream.sourcing.MirrorReads;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.regex.Pattern;

/** Leads a client's request from a former name to the promoted stream that has taken it over. Any thread. */
public final class Redirects {
    private static final String API = "$JS.API.";
    private static final String ACK = "$JS.ACK.";
    private static final Pattern REGION_API = Pattern.compile("^\\$JS\\.region-[^.]+\\.API\\.");

    private Redirects() {}

    /** The subjects that do the same as a request or an ack, under each name of its promoted stream. Empty for other streams. */
    public static List<String> equivalents(FormerNames names, String published) {
        if (names.isEmpty()) {
            return List.of();
        }
        String subject = REGION_API.matcher(published).replaceFirst("\\" + API);
        int at = subject.startsWith(API) ? ApiSubjects.streamAt(subject) : ackStreamAt(subject);
        StreamConfig holder = at < 0 ? null : names.holder(Subjects.toUtf8(ApiSubjects.tokenAt(subject, at)));
        return holder == null
                ? List.of()
                : Failover.names(holder).stream()
                        .map(name -> withToken(subject, at, name))
                        .toList();
    }

    private static int ackStreamAt(String subject) {
        AckSubject ack = subject.startsWith(ACK) ? AckSubject.parse(subject) : null;
        if (ack == null) {
            return -1;
        }
        return ack.longForm() ? subject.indexOf('.', subject.indexOf('.', ACK.length()) + 1) + 1 : ACK.length();
    }

    /** Returns the same call if it is not redirected. Management names each stream by its own name, except in pulls and direct gets. */
    public static ApiCall follow(ApiCall call) {
        FormerNames names = call.account().context().shared().remote().formerNames();
        String subject = call.subject();
        int at = names.isEmpty() ? -1 : ApiSubjects.streamAt(subject);
        if (at < 0 || (call.trusted() && !ApiSubjects.asksForMessages(subject))) {
            return call;
        }
        String asked = Subjects.toUtf8(ApiSubjects.tokenAt(subject, at));
        String holder = names.resolve(asked);
        return holder.equals(asked) || !follows(call)
                ? call
                : call.redirected(withToken(subject, at, holder), call.askedName(asked));
    }

    /** Whether a client's request was meant for the live stream, and another stream has become that while it waited. */
    public static boolean isOutdated(ApiCall call) {
        return call.scope() == CallScope.ACCOUNT && !follow(call).subject().equals(call.subject());
    }

    /** Deleting the old origin, or making it a mirror again, must not reach the stream that has replaced it. */
    private static boolean follows(ApiCall call) {
        if (!declaresStream(call.subject())) {
            return ApiSubjects.leaderOf(call.subject()) != null
                    && !call.subject().contains(MirrorReads.VERB);
        }
        try {
            return JetStreamJson.read(call.body(), StreamConfig.class, false, ListRules.BACKUP.maxBytes())
                            .mirror()
                    == null;
        } catch (InvalidJsonException e) {
            return false;
        }
    }

    private static boolean declaresStream(String subject) {
        return subject.startsWith("$JS.API.STREAM.CREATE.") || subject.startsWith("$JS.API.STREAM.UPDATE.");
    }

    private static String withToken(String subject, int at, String name) {
        return subject.substring(0, at)
                + Subjects.fromUtf8(name)
                + subject.substring(at + ApiSubjects.tokenAt(subject, at).length());
    }
}

package io.penstock.jetstream.stream;

import io.penstock.broker.internal.InternalClient.InternalHandler;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.Interest;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The subjects on which a stream's leader listens. Owned by the loop. */
final class StreamSubscriptions {

    private final Interest interest;
    private final boolean clustered;
    private final RequestHandler requests;
    private final InternalHandler publishes;

    StreamSubscriptions(AccountContext account, RequestHandler requests, InternalHandler publishes) {
        this.interest = new Interest(account);
        this.clustered = account.loopContext().clustered();
        this.requests = requests;
        this.publishes = publishes;
    }

    /** Listens for publishes, pulls and flow control. */
    void all(StreamConfig config) {
        Map<String, InternalHandler> wanted = publishers(config.subjects());
        if (clustered) {
            // On a node alone the account hears these for all its streams.
            String token = Subjects.fromUtf8(config.name());
            wanted.put("$JS.API.CONSUMER.MSG.NEXT." + token + ".*", requests::request);
            wanted.put("$JS.FC." + token + ".>", requests::flowControl);
        }
        interest.only(wanted);
    }

    void onlyPublishes(List<String> subjects) {
        interest.only(publishers(subjects));
    }

    void none() {
        interest.none();
    }

    private Map<String, InternalHandler> publishers(List<String> subjects) {
        Map<String, InternalHandler> wanted = new TreeMap<>();
        subjects.forEach(subject -> wanted.put(Subjects.fromUtf8(subject), publishes));
        return wanted;
    }
}

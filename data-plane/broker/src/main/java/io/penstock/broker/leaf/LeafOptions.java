package io.penstock.broker.leaf;

import io.penstock.protocol.InvalidTransformException;
import io.penstock.protocol.SubjectMappings;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The {@code leafnodes} block and {@code default_js_domain}.
 *
 * @param listener null when no leaf node may connect
 * @param remotes the hubs that this node dials, without disabled ones
 * @param reconnect the pause between two attempts
 * @param isolate whether no link gets the interest or the messages of other leaf nodes
 * @param writeDeadline null for that of clients
 * @param retryWrites whether a link that misses the write deadline stays
 * @param defaultDomains by account: the domain that its JetStream requests go to; empty lets them cross links as they are
 */
public record LeafOptions(
        LeafListener listener,
        List<LeafRemote> remotes,
        Duration reconnect,
        boolean isolate,
        Duration writeDeadline,
        boolean retryWrites,
        Map<String, String> defaultDomains) {
    public static final Duration DEFAULT_RECONNECT = Duration.ofSeconds(1);
    public static final LeafOptions NONE = of(null, List.of());

    public LeafOptions {
        remotes = List.copyOf(remotes);
        defaultDomains = Map.copyOf(defaultDomains);
    }

    /** With the defaults of everything else. */
    public static LeafOptions of(LeafListener listener, List<LeafRemote> remotes) {
        return new LeafOptions(listener, remotes, DEFAULT_RECONNECT, false, null, true, Map.of());
    }

    /** The mappings that send an account's JetStream requests to its default domain. */
    public SubjectMappings domainMappings(String account) {
        String domain = defaultDomains.getOrDefault(account, "");
        if (domain.isEmpty()) {
            return SubjectMappings.NONE;
        }
        String api = LinkRules.apiOf(domain);
        try {
            return SubjectMappings.of(
                    List.of(
                            mapping("$JS.API.>", api + ">"),
                            mapping("$KV.>", api + "$KV.>"),
                            mapping("$OBJ.>", api + "$OBJ.>")),
                    "");
        } catch (InvalidTransformException e) {
            throw new IllegalArgumentException("\"" + domain + "\" is not a valid domain name", e);
        }
    }

    private static SubjectMappings.Definition mapping(String source, String destination) {
        return new SubjectMappings.Definition(source, List.of(SubjectMappings.Destination.all(destination)));
    }
}

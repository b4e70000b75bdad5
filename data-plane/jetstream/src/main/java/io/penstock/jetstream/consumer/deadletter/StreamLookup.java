package io.penstock.jetstream.consumer.deadletter;

import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.RemoteStream;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Finds the configurations of an account's streams, wherever they are led. Called on the loop. */
public record StreamLookup(GroupContext group, AccountContext account) {
    /** The stream that takes a subject, or null. */
    public StreamConfig taking(String subject) {
        StreamConfig local = takingHere(subject);
        if (local != null && account.remote().standing(local).successor() == null) {
            return local;
        }
        StreamConfig remote = account.remote().taking(subject);
        return remote == null ? local : remote;
    }

    private StreamConfig takingHere(String subject) {
        if (group.assignments() != null) {
            StreamAssignment found = group.assignments().taking(account.name(), subject);
            return found == null ? null : found.config();
        }
        StreamDirectory directory = account.shared().directory();
        String name = directory.overlapping(subject, "");
        StreamDirectory.Entry entry = name == null ? null : directory.get(name);
        return entry == null ? null : entry.config();
    }

    public boolean exists(String name) {
        return existsHere(name)
                || account.remote().config(name) != null
                || account.remote().formerNames().holder(name) != null;
    }

    /** The configuration of the stream that has this name or has taken it over, in any region; null if there is none. */
    public StreamConfig config(String formerName) {
        String name = account.remote().formerNames().resolve(formerName);
        if (group.assignments() == null) {
            StreamDirectory.Entry entry = account.shared().directory().get(name);
            return entry == null ? account.remote().config(name) : entry.config();
        }
        StreamAssignment found = group.assignments().get(account.name(), name);
        return found == null ? account.remote().config(name) : found.config();
    }

    /** Whether the stream is in this region. */
    public boolean existsHere(String name) {
        return group.assignments() == null
                ? account.shared().directory().get(name) != null
                : group.assignments().get(account.name(), name) != null;
    }

    public Stream<StreamConfig> all() {
        return Stream.concat(
                allHere(),
                account.remote().byName().stream().flatMap(List::stream).map(RemoteStream::config));
    }

    /** The names of a stream's standbys. */
    public Stream<String> standbysOf(StreamConfig origin) {
        List<String> names = Failover.names(origin);
        return standbys().filter(other -> names.contains(other.mirror().name())).map(StreamConfig::name);
    }

    /** Leaves out those that their owner has sealed, suspended or moved to the trash. */
    public Stream<StreamConfig> standbys() {
        return all().filter(StreamLookup::copies);
    }

    /** Whether the stream is a standby that is meant to follow its origin now. */
    public static boolean copies(StreamConfig config) {
        return StreamRole.of(config).isStandby() && !config.sealed() && !MetadataFlag.SUSPENDED.isSet(config);
    }

    private Stream<StreamConfig> allHere() {
        return group.assignments() == null
                ? account.shared().directory().entries().stream().map(StreamDirectory.Entry::config)
                : StreamSupport.stream(
                                group.assignments().ofAccount(account.name()).spliterator(), false)
                        .map(StreamAssignment::config);
    }

    /** What to tell when {@link #taking} finds nothing. */
    public static String noStreamTakes(String subject) {
        return "no stream takes the subject " + subject;
    }
}

package io.penstock.jetstream.node;

import io.penstock.jetstream.JetStreamStats;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.StreamLeader;
import java.util.ArrayList;
import java.util.List;

/** Gathers the figures of monitoring. Called on the loop. */
public final class Reports {
    private Reports() {}

    /**
     * The figures of this node.
     *
     * @param details whether each account's streams are wanted, too
     */
    public static JetStreamStats stats(GroupHost host, boolean details) {
        List<JetStreamStats.AccountStats> accounts = new ArrayList<>();
        Resources.Usage total = Resources.total(host);
        long messages = 0;
        long bytes = 0;
        long apiTotal = 0;
        long apiErrors = 0;
        long waiting = 0;
        for (HostedAccount account : host.accounts()) {
            accounts.add(account(account, details));
            for (StreamLeader stream : account.streams()) {
                messages += stream.machine().store().state().messages();
                bytes += stream.machine().store().state().bytes();
            }
            apiTotal += account.apiTotal();
            apiErrors += account.apiErrors();
            waiting += account.apiWaiting();
        }
        return new JetStreamStats(
                total.memory(),
                total.storage(),
                total.reservedMemory(),
                total.reservedStorage(),
                total.streams(),
                total.consumers(),
                messages,
                bytes,
                apiTotal,
                apiErrors,
                waiting,
                accounts);
    }

    /** Which stream led here does not work, and why; null when all do. Probes ask often: no stream is described for it. */
    public static String failedStream(GroupHost host) {
        for (HostedAccount account : host.accounts()) {
            for (StreamLeader stream : account.streams()) {
                String failure = stream.machine().failure();
                if (failure != null) {
                    return "JetStream stream '" + account.name() + " > " + stream.name() + "' is not working: "
                            + failure;
                }
            }
        }
        return host.damage();
    }

    /** Looks an account, its stream and that one's consumer up, as far as they are named. Nothing is described for it. */
    public static boolean has(GroupHost host, String accountName, String streamName, String consumerName) {
        HostedAccount account = host.enabled(accountName);
        if (account == null || streamName.isEmpty()) {
            return account != null;
        }
        StreamMachine stream = account.machine(streamName);
        return stream != null && (consumerName.isEmpty() || stream.consumer(consumerName) != null);
    }

    /**
     * The streams this node has a replica of and does not lead, as far as it has applied their logs.
     *
     * @param account only of this account
     */
    public static List<JetStreamStats.StreamStats> replicas(GroupHost host, String account) {
        List<JetStreamStats.StreamStats> all = new ArrayList<>();
        for (HostedGroup engine : host.engines()) {
            if (engine.replicated() && !engine.leading()) {
                for (StreamMachine stream : engine.streams().all()) {
                    if (stream.phase() != Phase.IMPORTING && stream.account().equals(account)) {
                        all.add(replica(engine, stream));
                    }
                }
            }
        }
        return all;
    }

    private static JetStreamStats.StreamStats replica(HostedGroup engine, StreamMachine stream) {
        return new JetStreamStats.StreamStats(
                Views.replica(engine, stream),
                stream.consumers().stream()
                        .map(consumer -> Views.replica(engine, stream, consumer))
                        .toList());
    }

    private static JetStreamStats.AccountStats account(HostedAccount account, boolean details) {
        Resources.Usage used = Resources.usage(account);
        return new JetStreamStats.AccountStats(
                account.name(),
                used.memory(),
                used.storage(),
                used.reservedMemory(),
                used.reservedStorage(),
                account.apiTotal(),
                account.apiErrors(),
                account.client() != null,
                details ? account.streams().stream().map(Reports::stream).toList() : List.of());
    }

    private static JetStreamStats.StreamStats stream(StreamLeader stream) {
        return new JetStreamStats.StreamStats(
                Views.stream(stream, true, true, null, null),
                stream.consumers().stream()
                        .map(c -> Views.consumer(stream, c, true))
                        .toList());
    }
}

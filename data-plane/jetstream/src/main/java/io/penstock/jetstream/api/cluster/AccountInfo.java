package io.penstock.jetstream.api.cluster;

import io.penstock.jetstream.api.catalog.InFlight;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.cluster.hosting.ContentsMeter;
import io.penstock.jetstream.cluster.hosting.GroupUsage;
import io.penstock.jetstream.cluster.meta.AccountIndex;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.loop.Countdown;
import java.time.Duration;

/** Answers {@code $JS.API.INFO} with what an account uses on all nodes. Owned by the control loop. */
public final class AccountInfo {
    static final String TYPE = "account_info_response";

    private static final Duration TIMEOUT = Duration.ofMillis(500);

    /** So many of these requests of one account are under way at once. */
    private static final int MAX_IN_FLIGHT = 64;

    private final String self;
    private final MetaMachine machine;
    private final PeerRpc rpc;
    private final GroupUsage usage;
    private final InFlight inFlight = new InFlight(MAX_IN_FLIGHT);

    public AccountInfo(
            String self, GroupHosts hosts, MetaMachine machine, PeerRpc rpc, GroupUsage usage, ContentsMeter meter) {
        this.self = self;
        this.machine = machine;
        this.rpc = rpc;
        this.usage = usage;
        rpc.onRequest(
                PeerRequest.AccountUsage.class,
                (peer, request, reply) -> hosts.readAfterPending(
                        request.account(),
                        () -> meter.measure(
                                request.account(), led -> reply.accept(new PeerRequest.AccountUsageReply(led)))));
    }

    void answer(ApiCall call) {
        HostedAccount account = call.account();
        inFlight.begin(account);
        Countdown measured = new Countdown(() -> {
            inFlight.end(account);
            if (account.limits() != null) {
                AccountIndex streams = machine.state().accountStreams(account.name());
                Responder.ok(call, TYPE, new AccountUsageView(streams, usage.of(account.name())).show(account));
            }
        });
        measure(self, account.name(), measured.part());
        rpc.linked().forEach(peer -> measure(peer, account.name(), measured.part()));
        measured.start();
    }

    private void measure(String node, String account, Runnable done) {
        rpc.ask(node, new PeerRequest.AccountUsage(account), TIMEOUT, (reply, failure) -> {
            if (reply != null) {
                usage.report(account, reply.groups());
            }
            done.run();
        });
    }
}

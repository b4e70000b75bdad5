package io.penstock.consensus.link;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/** Looks host names up on threads that may wait: a slow name server must not hold up the links' only thread. */
final class HostNames extends InetNameResolver {
    static final AddressResolverGroup<InetSocketAddress> GROUP = new AddressResolverGroup<>() {
        @Override
        protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
            Executor lookups = task -> Thread.ofVirtual().name("peer-host-name").start(task);
            return new HostNames(executor, lookups).asAddressResolver();
        }
    };

    private final Executor lookups;

    HostNames(EventExecutor executor, Executor lookups) {
        super(executor);
        this.lookups = lookups;
    }

    @Override
    protected void doResolve(String host, Promise<InetAddress> promise) {
        lookUp(host, promise, List::getFirst);
    }

    @Override
    protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
        lookUp(host, promise, all -> all);
    }

    private <T> void lookUp(String host, Promise<T> promise, Function<List<InetAddress>, T> choice) {
        lookups.execute(() -> {
            try {
                T found = choice.apply(List.of(InetAddress.getAllByName(host)));
                answer(() -> promise.trySuccess(found));
            } catch (UnknownHostException e) {
                answer(() -> promise.tryFailure(e));
            }
        });
    }

    /** A look-up may outlast the links. Netty logs an error for a promise that completes after its event loop has ended. */
    private void answer(Runnable completion) {
        try {
            executor().execute(() -> {
                if (!executor().isShuttingDown()) {
                    completion.run();
                }
            });
        } catch (RejectedExecutionException e) {
            // The loop has closed the channel that waited for the address.
        }
    }
}

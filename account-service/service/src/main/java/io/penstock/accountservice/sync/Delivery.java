package io.penstock.accountservice.sync;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * What came of sending an account's claims to every region.
 *
 * @param behind the regions that did not confirm
 * @param failure why the claims do not count as synced; empty when they do
 */
record Delivery(List<String> behind, Optional<String> failure) {
    /**
     * Sends claims to all regions side by side. They count as synced once a region in which the account is open has them,
     * unless such a region is reachable and failed. A region that is away catches up when it returns.
     *
     * @param open the regions in which the account may be used
     */
    static Delivery update(List<? extends NodeClaims> regions, List<String> open, String publicKey, String jwt) {
        List<Attempt> attempts;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<Attempt>> running = regions.stream()
                    .map(region -> CompletableFuture.supplyAsync(
                            () -> attempt(region, () -> pushAndReadBack(region, publicKey, jwt)), threads))
                    .toList();
            attempts = running.stream().map(CompletableFuture::join).toList();
        }
        List<Attempt> inOpen =
                attempts.stream().filter(one -> open.contains(one.region())).toList();
        // An account may name only regions that are no longer configured.
        List<Attempt> deciding = inOpen.isEmpty() ? attempts : inOpen;
        boolean synced = deciding.stream().anyMatch(Attempt::confirmed)
                && deciding.stream().allMatch(one -> one.confirmed() || one.away());
        return new Delivery(behind(attempts), synced ? Optional.empty() : errors(deciding, regions.size() > 1));
    }

    /**
     * Removes an account, which needs every region. The claims without signing keys go first, since they disconnect its
     * users. Regions take turns, because a removal also crosses the gateways and fails for an unknown account.
     */
    static Delivery remove(List<? extends NodeClaims> regions, String jwt, String deletion) {
        List<Attempt> attempts = new ArrayList<>();
        for (NodeClaims region : regions) {
            attempts.add(attempt(region, () -> {
                require(region.push(jwt));
                require(region.delete(deletion));
            }));
        }
        return new Delivery(behind(attempts), errors(attempts, regions.size() > 1));
    }

    /** {@code error} is null when the region confirmed. */
    private record Attempt(String region, String error, boolean away) {
        boolean confirmed() {
            return error == null;
        }
    }

    private static Attempt attempt(NodeClaims region, Runnable work) {
        try {
            work.run();
            return new Attempt(region.region(), null, false);
        } catch (RuntimeException e) {
            return new Attempt(region.region(), String.valueOf(e.getMessage()), !region.isConnected());
        }
    }

    private static void pushAndReadBack(NodeClaims region, String publicKey, String jwt) {
        require(region.push(jwt));
        if (!region.lookup(publicKey).stream().allMatch(jwt::equals)) {
            throw new IllegalStateException("a node confirmed the claims but holds others");
        }
    }

    private static void require(NodeClaims.Outcome outcome) {
        if (!outcome.complete()) {
            throw new IllegalStateException(
                    outcome.errors().isEmpty() ? "no node answered" : String.join("; ", outcome.errors()));
        }
    }

    private static List<String> behind(List<Attempt> attempts) {
        return attempts.stream()
                .filter(one -> !one.confirmed())
                .map(Attempt::region)
                .toList();
    }

    private static Optional<String> errors(List<Attempt> attempts, boolean named) {
        return attempts.stream()
                .filter(one -> !one.confirmed())
                .map(one -> named ? "region " + one.region() + ": " + one.error() : one.error())
                .reduce((first, second) -> first + "; " + second);
    }
}

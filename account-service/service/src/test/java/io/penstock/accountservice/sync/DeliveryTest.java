package io.penstock.accountservice.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DeliveryTest {
    private final TestingRegion east = new TestingRegion("east");
    private final TestingRegion west = new TestingRegion("west");

    private Delivery update(String... open) {
        return Delivery.update(List.of(east, west), List.of(open), "A", "new");
    }

    @Test
    void claimsReachEveryRegionEvenAClosedOne() {
        Delivery delivery = update("east");

        assertThat(delivery.failure()).isEmpty();
        assertThat(delivery.behind()).isEmpty();
        assertThat(List.of(east.held, west.held)).containsOnly("new");
    }

    @Test
    void aRegionThatIsAwayIsBehindAndHoldsNothingUp() {
        east.connected = false;

        Delivery delivery = update("east", "west");

        assertThat(delivery.failure()).isEmpty();
        assertThat(delivery.behind()).containsExactly("east");
        assertThat(west.held).isEqualTo("new");
    }

    @Test
    void claimsAreNotSyncedWhileNoOpenRegionHasThem() {
        east.connected = false;

        assertThat(update("east").failure()).get().asString().startsWith("region east: ");
    }

    @Test
    void aReachableRegionThatRefusesFailsOnlyTheAccountsThatAreOpenThere() {
        west.refusal = "node b: disk full";

        assertThat(update("east", "west").failure()).contains("region west: node b: disk full");
        assertThat(update("east").failure()).isEmpty();
        assertThat(update("east").behind()).containsExactly("west");
    }

    @Test
    void aRegionThatConfirmsButKeepsOtherClaimsIsBehind() {
        west.forgets = true;

        assertThat(update("east").behind()).containsExactly("west");
    }

    @Test
    void removalNeedsEveryRegionButDoesWhatItCan() {
        east.connected = false;

        Delivery delivery = Delivery.remove(List.of(east, west), "without keys", "deletion");

        assertThat(delivery.failure()).isPresent();
        assertThat(west.held).isEmpty();
    }

    private static final class TestingRegion implements NodeClaims {
        private final String name;
        private volatile String held = "old";
        private boolean connected = true;
        private boolean forgets;
        private String refusal;

        TestingRegion(String name) {
            this.name = name;
        }

        @Override
        public String region() {
            return name;
        }

        @Override
        public boolean isConnected() {
            return connected;
        }

        @Override
        public int nodes() {
            return 1;
        }

        @Override
        public Outcome push(String jwt) {
            if (!connected) {
                throw new NoConnectionException();
            }
            if (refusal != null) {
                return new Outcome(1, 0, List.of(refusal));
            }
            held = forgets ? held : jwt;
            return new Outcome(1, 1, List.of());
        }

        @Override
        public List<String> lookup(String accountPublicKey) {
            return List.of(held);
        }

        @Override
        public Outcome delete(String deletionJwt) {
            return push("");
        }
    }
}

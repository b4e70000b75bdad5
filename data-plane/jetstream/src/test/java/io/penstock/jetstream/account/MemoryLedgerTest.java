package io.penstock.jetstream.account;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class MemoryLedgerTest {
    private final MemoryLedger ledger = new MemoryLedger(1_000_000);

    private long fill(String account) {
        MemoryLedger.Share share = ledger.share(account);
        while (share.refusal(100) == null) {
            share.charge(100);
        }
        return share.bytes();
    }

    @Test
    void eachAccountLeavesRoomForTheNextAndTheBudgetHolds() {
        assertThat(fill("A")).isBetween(799_000L, 800_000L);
        assertThat(fill("B")).isBetween(159_000L, 161_000L);
        assertThat(fill("C")).isBetween(31_000L, 33_000L);
        assertThat(ledger.used()).isLessThan(ledger.budget());
        assertThat(ledger.share("D").refusal(1_000)).isNull();
    }

    @Test
    void theAccountThatHoldsMostIsRefusedFirstAndToldWhy() {
        ledger.share("A").charge(700_000);
        ledger.share("B").charge(150_000);
        assertThat(ledger.share("B").refusal(100)).isNull();
        assertThat(ledger.share("A").refusal(100).description()).contains("700000 bytes", "delete or purge");
        assertThat(ledger.atBound()).containsExactly("A");

        ledger.share("A").charge(-300_000);
        assertThat(ledger.share("A").refusal(100)).isNull();
        assertThat(ledger.atBound()).isEmpty();
    }

    @Test
    void anAccountAtItsBoundOnAnotherNodeIsRefusedHere() {
        ledger.refusedElsewhere(Set.of("A"));
        assertThat(ledger.share("A").refusal(1).description()).contains("another server");
        assertThat(ledger.share("B").refusal(1)).isNull();
    }
}

package io.penstock.controlplane.tenants.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.tenants.plan.Amounts;
import io.penstock.controlplane.tenants.plan.Limit;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArchiveShareTest {
    private static AccountLimits limits(long archive, boolean tiered) {
        AccountLimits.JetStream usual = AccountLimits.JetStream.initial();
        return new AccountLimits(
                1, 1, 1, 1, 1, 1, archive, true, false, tiered ? null : usual, tiered ? Map.of("R3", usual) : null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void archivedBytesCountOnceAndReserveNoStorage(boolean tiered) throws IOException {
        JsonNode stream = new ObjectMapper().readTree("""
                {"config": {"num_replicas": 3, "max_bytes": 1000000, "metadata": {"penstock.archive_after": "1h"}},
                 "state": {"bytes": 1000, "local_bytes": 110, "archived_bytes": 900}}""");
        AccountUse.Use use = AccountUse.of(List.of(new StreamInfo(stream)), Optional.empty());
        AccountLimits enough = limits(900, tiered);
        AccountLimits less = limits(899, tiered);

        assertThat(AccountShare.inUse(use).get(Limit.STORAGE_BYTES)).isEqualTo(330);
        assertThat(AccountShare.excess(enough, use).exceeds(Amounts.NONE)).isFalse();
        assertThat(AccountShare.excess(less, use).get(Limit.ARCHIVE_BYTES)).isEqualTo(1);
        assertThat(AccountUse.lowersJetStream(enough, less)).isTrue();
        assertThatThrownBy(() -> AccountUse.requireRoom(enough, less, use, 0, 0))
                .hasMessageContaining("archive_bytes");
    }
}

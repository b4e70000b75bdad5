package io.penstock.controlplane.provisioning.sharing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.tenants.plan.Amounts;
import io.penstock.controlplane.tenants.plan.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ImportCyclesTest {

    private static ImportEntity row(int account, int from, String subject, String local) {
        ImportEntity row = new ImportEntity();
        row.id = account + subject + local;
        row.accountId = Integer.toString(account);
        row.remoteAccountId = Integer.toString(from);
        row.type = "stream";
        row.subject = subject;
        row.localSubject = local;
        return row;
    }

    /** Each account has 20 imports from the next, which all overlap. The last imports from the account {@code end}. */
    @ParameterizedTest
    @CsvSource({"12, 99, false", "12, 0, true", "15, 99, false", "16, 99, true", "3, 2, true"})
    void readsEachAccountOnce(int last, int end, boolean refused) {
        List<String> read = new ArrayList<>();

        boolean closed = ImportCycles.isClosedBy(row(0, 1, "*.*", "*.*"), id -> {
            read.add(id);
            int account = Integer.parseInt(id);
            return IntStream.range(0, account > last ? 0 : 20)
                    .mapToObj(i -> row(account, account == last ? end : account + 1, "*." + i, i + ".*"))
                    .toList();
        });

        assertThat(closed).isEqualTo(refused);
        assertThat(read).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 5_000})
    void noAccountHasMoreThanAThousand(long limit) {
        SharingRoom.refuseOverLimit(Limit.IMPORTS, Amounts.fromWire(limit), 999, 1);
        assertThatThrownBy(() -> SharingRoom.refuseOverLimit(Limit.IMPORTS, Amounts.fromWire(limit), 1_000, 1))
                .hasMessageContaining("may have 1000 imports");
    }
}

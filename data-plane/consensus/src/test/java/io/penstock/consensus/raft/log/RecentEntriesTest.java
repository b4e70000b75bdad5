package io.penstock.consensus.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class RecentEntriesTest {
    private final RecentEntries recent = new RecentEntries();

    private LogEntry add(long index, int bytes) {
        LogEntry entry = new LogEntry();
        entry.setId(new LogId(index, 1));
        entry.setData(ByteBuffer.allocate(bytes));
        recent.add(entry);
        return entry;
    }

    @Test
    void forgetsTheOldestOfTooMany() {
        for (int index = 1; index <= RecentEntries.MAX_ENTRIES + 1; index++) {
            add(index, 0);
        }

        assertThat(recent.find(1)).isNull();
        assertThat(recent.find(2).getId().getIndex()).isEqualTo(2);
    }

    @Test
    void keepsAnEntryAboveTheLimitOnlyWhileItIsTheNewest() {
        LogEntry large = add(1, RecentEntries.MAX_BYTES + 1);
        assertThat(recent.find(1)).isSameAs(large);

        LogEntry small = add(2, 1);
        add(3, RecentEntries.MAX_BYTES - 1);

        assertThat(recent.find(1)).isNull();
        assertThat(recent.find(2)).isSameAs(small);
    }
}

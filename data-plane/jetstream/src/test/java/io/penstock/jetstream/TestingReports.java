package io.penstock.jetstream;

import io.penstock.jetstream.host.GroupHost;
import java.util.List;

/** Opens {@link Reports} to the tests of other packages. */
public final class TestingReports {
    private TestingReports() {}

    public static String failedStream(GroupHost host) {
        return Reports.failedStream(host);
    }

    public static List<JetStreamStats.StreamStats> replicas(GroupHost host, String account) {
        return Reports.replicas(host, account);
    }
}

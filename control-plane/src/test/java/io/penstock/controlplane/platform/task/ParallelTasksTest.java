package io.penstock.controlplane.platform.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.quarkus.arc.Unremovable;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(QuickProfile.class)
class ParallelTasksTest extends TenantWithBroker {
    private static final String KIND = "testing.parallel";
    private final TestingHandler handler = bean(TestingHandler.class);

    /** Each run waits for {@link #release}. */
    @Singleton
    @Unremovable
    static class TestingHandler implements DueHandler {
        private final List<DueTasks.Task> begun = new CopyOnWriteArrayList<>();
        private volatile CompletableFuture<Void> release = new CompletableFuture<>();

        @Override
        public String kind() {
            return KIND;
        }

        @Override
        public boolean runsInParallel() {
            return true;
        }

        @Override
        public void run(DueTasks.Task task) {
            begun.add(task);
            release.join();
        }
    }

    @BeforeEach
    void holdRuns() {
        handler.release = new CompletableFuture<>();
    }

    @AfterEach
    void finishRuns() {
        handler.release.complete(null);
        await(() -> leases().isEmpty());
    }

    @Test
    void anOrganizationWhoseTasksHangHoldsUpNoOther() {
        add(tenant, 80);
        await(() -> runsOf(tenant) >= 16);
        Tenant other = Tenant.signedUp(base, "other");
        add(other, 1);
        await(() -> runsOf(other) == 1);
        assertThat(runsOf(tenant)).isEqualTo(16);

        finishRuns();
        assertThat(runsOf(tenant)).isGreaterThanOrEqualTo(80);
    }

    @Test
    void aRunningTaskHasAShortLeaseThatIsRenewed() {
        add(tenant, 1);
        await(() -> runsOf(tenant) == 1);
        List<String> first = leases();
        assertThat(select("select ref from due_task where kind = '" + KIND
                        + "' and due_at < now() + interval '1 minute' and"))
                .hasSize(1);
        await(() -> !leases().equals(first));
        assertThat(runsOf(tenant)).isEqualTo(1);
    }

    @Test
    void aKindOfALaterReleaseIsLeftToItsReplicas() {
        DueTasks due = bean(DueTasks.class);
        Instant longAgo = Instant.parse("2020-01-01T00:00:00Z");
        bean(Tenancy.class).runAs(tenant.org(), scope -> {
            due.add(scope, "testing.later", tenant.account(), tenant.account(), longAgo);
            return null;
        });

        due.round();
        bean(ParallelTasks.class).round();

        assertThat(select("select ref from due_task where attempts = 0 and due_at = '" + longAgo + "' and"))
                .containsExactly(tenant.account());
        bean(Tenancy.class).runAs(tenant.org(), _ -> {
            due.remove("testing.later", tenant.account());
            return null;
        });
    }

    private static void add(Tenant owner, int count) {
        bean(Tenancy.class).runAs(owner.org(), scope -> {
            IntStream.range(0, count)
                    .forEach(number -> bean(DueTasks.class)
                            .add(scope, KIND, owner.account() + number, owner.account(), Instant.now()));
            return null;
        });
    }

    private long runsOf(Tenant owner) {
        return handler.begun.stream()
                .filter(task -> task.orgId().equals(owner.org()))
                .count();
    }

    private List<String> leases() {
        return select("select due_at::text from due_task where kind = '" + KIND + "' and");
    }

    private static void await(BooleanSupplier reached) {
        Await.until(Duration.ofSeconds(60), () -> reached.getAsBoolean() ? true : null);
    }
}

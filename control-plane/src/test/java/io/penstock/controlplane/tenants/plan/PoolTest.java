package io.penstock.controlplane.tenants.plan;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.tenants.account.AccountLimits;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingBroker;
import io.quarkus.scheduler.Scheduler;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No route takes an organisation past its plan. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class PoolTest extends PlanTest {
    private static final String BLOCKED = "penstock-restriction:block_growth:other";

    /** A scheduled task lowers the accounts' limits after an override. */
    private void holdLowering() {
        bean(Scheduler.class).pause();
    }

    @AfterEach
    void resumeScheduler() {
        bean(Scheduler.class).resume();
    }

    private final TestingAccountService accountService = bean(TestingAccountService.class);
    private final TestingBroker broker = bean(TestingBroker.class);

    @AfterEach
    void bringBack() {
        accountService.down(false);
        broker.nodes(1);
    }

    @Test
    void firstFreeAccountHasTheUsualDefaultsAndTheOthersShareTheRest() {
        billing.down(true);
        Tenant tenant = Tenant.signedUp(base, "defaults");
        assertThat(tenant.api().get(tenant.accountPath()).body().path("limits").toString())
                .isEqualTo(bean(ObjectMapper.class)
                        .valueToTree(AccountLimits.initial())
                        .toString());
        assertThat(accountService.account(tenant.account()).tags())
                .containsExactly("penstock.pooled_limits", "penstock.free_plan");

        for (String name : List.of("second", "third")) {
            Answer made = succeeded(createAccount(tenant, name, Map.of()));
            assertThat(made.text("limits.connections")).isEqualTo("25");
            assertThat(made.body().at("/limits/jetstream/storage_bytes").asLong())
                    .isEqualTo(5 * GIB / 2);
        }
        Answer fourth = createAccount(tenant, "fourth", Map.of());
        assertExceeds(fourth, "accounts");
        assertThat(fourth.text("detail"))
                .isEqualTo(
                        "The Free plan allows 3 accounts, and the organisation has 3. Delete one, or move to a larger plan.");
        JsonNode storage = limit(tenant, "storage_bytes");
        assertThat(storage.path("used").asLong()).isEqualTo(15 * GIB);
        assertThat(storage.path("remaining").asLong()).isZero();
        assertThat(storage.path("parts").findValues("amount"))
                .extracting(JsonNode::asLong)
                .containsExactlyInAnyOrder(10 * GIB, 5 * GIB / 2, 5 * GIB / 2);
    }

    @Test
    void organisationMadeWithoutBillingStaysUnlimited() {
        billing.configured(false);
        Tenant tenant = Tenant.signedUp(base, "unlimited");
        assertThat(limits(tenant).path("plan").isNull()).isTrue();
        billing.configured(true);

        succeeded(setLimits(tenant, tenant.account(), Map.of("connections", -1, "subscriptions", -1)));
        assertThat(limits(tenant).at("/plan/key").asText()).isEqualTo("unlimited");
        assertThat(used(tenant, "connections")).isEqualTo(-1);
        assertThat(accountService.account(tenant.account()).tags()).isEmpty();
    }

    @Test
    void everyLimitIsAcceptedUpToThePlanAndRefusedAbove() {
        Tenant tenant = Tenant.signedUp(base, "edges");
        Set<String> ofJetStream = Set.of("storage_bytes", "memory_bytes", "streams", "consumers", "max_ack_pending");
        for (JsonNode line : limits(tenant).path("limits")) {
            String name = line.path("name").asText();
            if (Set.of("accounts", "projects", "members", "connectors", "schema_versions")
                    .contains(name)) {
                continue;
            }
            long allowed = line.path("allowed").asLong();
            LongFunction<Map<String, ?>> with = value ->
                    ofJetStream.contains(name) ? Map.of("jetstream", Map.of(name, value)) : Map.of(name, value);
            for (long value : List.of(allowed + 1, -1L, Long.MAX_VALUE)) {
                assertExceeds(setLimits(tenant, tenant.account(), with.apply(value)), name);
            }
            assertExceeds(
                    tenant.api().patch(tenant.accountPath() + "?dry_run=true", Map.of("limits", with.apply(-1))), name);
            succeeded(setLimits(tenant, tenant.account(), with.apply(allowed)));
        }
        assertThat(setLimits(tenant, tenant.account(), Map.of("jetstream", Map.of("streams", 0)))
                        .code())
                .isEqualTo("validation_failed");
        assertExceeds(createAccount(tenant, "nothing-left", Map.of()), "connections");
        assertExceeds(
                createAccount(tenant, "no-streams", Map.of("connections", 0, "jetstream", Map.of("storage_bytes", 1))),
                "storage_bytes");
    }

    @Test
    void refusalNamesLimitUseAndRemedy() {
        Tenant tenant = Tenant.signedUp(base, "words");
        Answer refused = createAccount(tenant, "big", storage(6 * GIB));
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.text("detail"))
                .isEqualTo(
                        "The Free plan allows 15 GiB of storage for all accounts together, counting every replica. This account"
                                + " would take 6 GiB, but the others take 10 GiB, which leaves 5 GiB. Ask for less, lower another"
                                + " account's limit, or move to a larger plan.");
        assertThat(refused.body().path("params").toString())
                .isEqualTo("{\"limit\":\"storage_bytes\",\"allowed\":%d,\"used\":%d,\"requested\":%d,\"plan\":\"free\"}"
                        .formatted(15 * GIB, 10 * GIB, 6 * GIB));
        assertThat(createAccount(tenant, "big", storage(5 * GIB + 1)).text("detail"))
                .contains("would take 5 GiB (5,368,709,121 bytes)");
        assertThat(createAccount(tenant, "big", Map.of("payload_bytes", 8 << 20))
                        .text("detail"))
                .startsWith("The Free plan allows 1 MiB of payload for each account, and this one would have 8 MiB.");
    }

    @Test
    void tiersCountEveryReplicaAndTheirSumsDoNotOverflow() {
        Tenant tenant = Tenant.signedUp(base, "tiers");
        for (long bytes : List.of(5 * GIB + 1, Long.MAX_VALUE / 3 + 1, Long.divideUnsigned(-1L, 3) + 1, -1L)) {
            assertExceeds(setLimits(tenant, tenant.account(), tiers(0, bytes)), "storage_bytes");
        }
        assertExceeds(setLimits(tenant, tenant.account(), tiers(Long.MAX_VALUE - 1, 1)), "storage_bytes");

        succeeded(setLimits(tenant, tenant.account(), tiers(3 * GIB, 4 * GIB)));
        assertThat(used(tenant, "storage_bytes")).isEqualTo(15 * GIB);
        assertThat(used(tenant, "streams")).as("the defaults of both tiers fit").isLessThanOrEqualTo(150);
    }

    @Test
    void limitSetToNullGetsTheDefaultThatFits() {
        Tenant tenant = Tenant.signedUp(base, "reset");
        String id = succeeded(createAccount(tenant, "small", storage(GIB))).text("id");
        Answer reset = succeeded(
                tenant.api().patch("/v1/accounts/" + id, "{\"limits\":{\"jetstream\":{\"storage_bytes\":null}}}"));
        assertThat(reset.body().at("/limits/jetstream/storage_bytes").asLong()).isEqualTo(5 * GIB / 2);
    }

    @Test
    void case28OrganisationOverItsPoolKeepsWhatItHasAndRaisesNothingThatIsOver() {
        holdLowering();
        Tenant tenant = Tenant.signedUp(base, "over");
        allow(tenant, "storage_bytes", GIB);

        assertExceeds(setLimits(tenant, tenant.account(), storage(10 * GIB + 1)), "storage_bytes");
        succeeded(setLimits(tenant, tenant.account(), Map.of("connections", 120)));
        succeeded(setLimits(tenant, tenant.account(), storage(8 * GIB)));
        assertExceeds(setLimits(tenant, tenant.account(), storage(9 * GIB)), "storage_bytes");
        JsonNode line = limit(tenant, "storage_bytes");
        assertThat(line.path("plan_allowed").asLong()).isEqualTo(15 * GIB);
        assertThat(line.path("remaining").asLong()).isZero();
    }

    @Test
    void concurrentCreationsStopAtThePlan() throws Exception {
        Tenant tenant = Tenant.signedUp(base, "race");
        String org = "/v1/orgs/" + tenant.org();
        assertThat(race(8, i -> createAccount(tenant, "a" + i, Map.of()))).isEqualTo(2);
        assertThat(race(8, i -> tenant.api().post(org + "/projects", Map.of("name", "p" + i))))
                .isEqualTo(2);
        assertThat(race(8, i -> invite(tenant))).isEqualTo(4);
        assertExceeds(tenant.api().post(org + "/projects?dry_run=true", Map.of("name", "dry")), "projects");
    }

    @Test
    void concurrentRaiseCreationAndRestoreShareOneRest() throws Exception {
        Tenant tenant = Tenant.signedUp(base, "rest");
        allow(tenant, "accounts", 10);
        String deleted =
                succeeded(createAccount(tenant, "deleted", storage(3 * GIB))).text("id");
        succeeded(tenant.api().delete("/v1/accounts/" + deleted, "If-Match", "*"));
        String other = succeeded(createAccount(tenant, "other", storage(0))).text("id");

        assertThat(race(5, i -> switch (i) {
                    case 0 -> setLimits(tenant, tenant.account(), storage(13 * GIB));
                    case 1 -> setLimits(tenant, other, storage(3 * GIB));
                    case 2 -> restore(tenant, deleted);
                    default -> createAccount(tenant, "n" + i, storage(3 * GIB));
                }))
                .isEqualTo(1);
        assertThat(used(tenant, "storage_bytes")).isEqualTo(13 * GIB);
    }

    @Test
    void invitationHoldsItsSeatUntilItExpires() throws Exception {
        Tenant tenant = Tenant.signedUp(base, "seats");
        List<Answer> invited =
                IntStream.range(0, 4).mapToObj(i -> succeeded(invite(tenant))).toList();
        String expired = invited.getFirst().text("id");
        PostgresResource.force("update invitation set expires_at = now() - interval '1 day',"
                + " last_sent_at = now() - interval '8 days' where id = '" + expired + "'");
        assertThat(used(tenant, "members")).isEqualTo(4);

        String resend = "/v1/invitations/" + expired + "/actions/resend";
        succeeded(invite(tenant));
        assertExceeds(tenant.api().post(resend, null), "members");
        allow(tenant, "members", 6);
        assertThat(race(4, i -> i == 0 ? tenant.api().post(resend, null) : invite(tenant)))
                .isEqualTo(1);

        String token = Tenant.invitationToken(invited.get(1).text("email"));
        succeeded(new ApiClient(base)
                .post("/v1/signup/by-invitation", Map.of("token", token, "password", "correct horse battery")));
        Answer stranger = tenant.api()
                .post(
                        "/v1/orgs/" + tenant.org() + "/role-assignments",
                        Map.of("email", "stranger@members.test", "role", "viewer"));
        assertThat(stranger.code()).isEqualTo("validation_failed");
        assertThat(used(tenant, "members")).isEqualTo(6);
    }

    @Test
    void loweredLimitMustCoverReservationsOfEveryReplica() {
        Tenant tenant = Tenant.signedUp(base, "lower");
        broker.nodes(3);
        reserve(tenant, 2 * GIB, 3);

        Answer refused = setLimits(tenant, tenant.account(), storage(5 * GIB));
        assertThat(refused.code()).isEqualTo("limit_below_usage");
        assertThat(refused.text("detail")).contains("below the 6 GiB");
        succeeded(setLimits(tenant, tenant.account(), storage(6 * GIB)));
        succeeded(createAccount(tenant, "takes-it-at-once", storage(9 * GIB)));
    }

    @Test
    void whatIsTakenBeforeTheBrokerHasTheLowerLimitStaysHeld() {
        Tenant tenant = Tenant.signedUp(base, "late");
        accountService.down(true);
        succeeded(setLimits(
                tenant, tenant.account(), Map.of("jetstream", Map.of("storage_bytes", 0, "memory_bytes", 0))));
        Answer early = createAccount(tenant, "early", storage(6 * GIB));
        assertExceeds(early, "storage_bytes");
        assertThat(early.text("detail")).contains("lowered still hold 10 GiB");

        reserve(tenant, 8 * GIB, 1);
        accountService.down(false);
        assertExceeds(createAccount(tenant, "late", storage(8 * GIB)), "storage_bytes");
        assertThat(used(tenant, "storage_bytes")).isEqualTo(8 * GIB);
        assertThat(sentStorage(tenant)).as("JetStream stays on to be measured").isEqualTo(1);

        succeeded(tenant.api().delete(tenant.accountPath() + "/streams/S", "If-Match", "*"));
        lookAgain(tenant);
        awaitUsed(tenant, "storage_bytes", 0);
        await(() -> sentStorage(tenant) == 0);
    }

    @Test
    void streamMadeWhileLimitsMoveToAnotherTierBlocksGrowthUntilItIsGone() {
        Tenant tenant = Tenant.signedUp(base, "stranded");
        accountService.down(true);
        succeeded(setLimits(tenant, tenant.account(), tiers(0, 5 * GIB)));
        reserve(tenant, 10 * GIB, 1);
        accountService.down(false);

        assertExceeds(createAccount(tenant, "other", storage(1)), "storage_bytes");
        assertThat(used(tenant, "storage_bytes")).isEqualTo(25 * GIB);
        AccountService.AccountSpec sent = accountService.account(tenant.account());
        assertThat(sent.generation()).as("the first claims with the tiers").isEqualTo(2);
        assertThat(sent.tags()).contains(BLOCKED);

        succeeded(tenant.api().delete(tenant.accountPath() + "/streams/S", "If-Match", "*"));
        lookAgain(tenant);
        await(() -> !accountService.account(tenant.account()).tags().contains(BLOCKED));
        assertThat(used(tenant, "storage_bytes")).isEqualTo(15 * GIB);
    }

    @Test
    void limitsMoveToTiersWithoutABlockWhereThePoolHoldsBoth() {
        Tenant tenant = Tenant.signedUp(base, "roomy");
        List.of("storage_bytes", "memory_bytes", "streams", "consumers")
                .forEach(limit -> allow(tenant, limit, 100 * GIB));
        long flat = used(tenant, "storage_bytes");
        long generation = tenant.api()
                .get(tenant.accountPath())
                .body()
                .at("/sync/desired_generation")
                .asLong();
        accountService.down(true);
        succeeded(setLimits(tenant, tenant.account(), tiers(0, 5 * GIB)));
        assertThat(used(tenant, "storage_bytes")).isEqualTo(flat + 15 * GIB);
        accountService.down(false);

        succeeded(createAccount(tenant, "rest", storage(85 * GIB)));
        assertThat(accountService.account(tenant.account()).generation()).isEqualTo(generation + 1);
        assertThat(accountService.account(tenant.account()).tags()).doesNotContain(BLOCKED);
    }

    @Test
    void deletedAccountHoldsItsDataUntilItIsFreed() {
        Tenant tenant = Tenant.signedUp(base, "loop");
        reserve(tenant, 9 * GIB, 1);
        succeeded(tenant.api().delete(tenant.accountPath(), "If-Match", "*"));

        Answer refused = createAccount(tenant, "again", storage(7 * GIB));
        assertExceeds(refused, "storage_bytes");
        assertThat(refused.text("detail")).contains("Deleted accounts still hold 9 GiB", "permanent=true");
        assertThat(used(tenant, "accounts")).isZero();
        assertThat(used(tenant, "connections")).isZero();
        assertThat(accountService.account(tenant.account()).tags()).contains(BLOCKED);

        succeeded(restore(tenant, tenant.account()));
        succeeded(tenant.api().delete(tenant.accountPath() + "/streams/S?permanent=true", "If-Match", "*"));
        succeeded(tenant.api().delete(tenant.accountPath(), "If-Match", "*"));
        succeeded(createAccount(tenant, "again", storage(15 * GIB)));
    }

    @Test
    void emptyDeletedAccountGivesItsShareBackByItself() {
        Tenant tenant = Tenant.signedUp(base, "background");
        succeeded(tenant.api().delete(tenant.accountPath(), "If-Match", "*"));
        awaitUsed(tenant, "storage_bytes", 0);
    }

    @Test
    void restoreNeedsRoomForTheAccountItsCeilingsAndItsProject() {
        holdLowering();
        Tenant tenant = Tenant.signedUp(base, "restore");
        succeeded(tenant.api().delete(tenant.accountPath(), "If-Match", "*"));
        succeeded(tenant.api().delete("/v1/projects/" + tenant.project()));
        for (String limit : List.of("accounts", "projects", "connections", "subscriptions")) {
            allow(tenant, limit, 0);
            assertExceeds(restore(tenant, tenant.account()), limit);
            allow(tenant, limit, -1);
        }
        succeeded(restore(tenant, tenant.account()));
    }

    @Test
    void deletedAccountsAreBoundedToo() {
        Tenant tenant = Tenant.signedUp(base, "churn");
        allow(tenant, "accounts", 1);
        String id = tenant.account();
        for (int deleted = 1; deleted < 10; deleted++) {
            succeeded(tenant.api().delete("/v1/accounts/" + id, "If-Match", "*"));
            id = succeeded(createAccount(tenant, "next", Map.of())).text("id");
        }
        succeeded(tenant.api().delete("/v1/accounts/" + id, "If-Match", "*"));
        assertThat(createAccount(tenant, "next", Map.of()).text("detail")).contains("10 deleted ones");
    }

    @Test
    void limitsShowOnlyThePartsThatTheCallerMaySee() {
        Tenant tenant = Tenant.signedUp(base, "parts");
        String path = "/v1/orgs/" + tenant.org() + "/limits";
        String project = tenant.api()
                .post("/v1/orgs/" + tenant.org() + "/projects", Map.of("name", "side"))
                .text("id");
        Answer seen = succeeded(tenant.join(base, "viewer", project).get(path));
        assertThat(seen.raw().body()).doesNotContain(tenant.account()).contains("\"used\":" + 10 * GIB);
        assertThat(Tenant.signedUp(base, "stranger").api().get(path).status()).isEqualTo(404);
    }

    /** Any call that could take from the pool has the holds measured again. */
    private static void lookAgain(Tenant tenant) {
        succeeded(setLimits(tenant, tenant.account(), Map.of()));
    }

    private long sentStorage(Tenant tenant) {
        return accountService
                .account(tenant.account())
                .limits()
                .at("/jetstream/storage_bytes")
                .asLong();
    }

    /** Creates the stream S as a client would, past the control plane. */
    private void reserve(Tenant tenant, long bytes, int replicas) {
        String config =
                "{\"name\":\"S\",\"subjects\":[\"s\"],\"storage\":\"file\",\"max_bytes\":%d,\"num_replicas\":%d}"
                        .formatted(bytes, replicas);
        broker.request(tenant.account(), "$JS.API.STREAM.CREATE.S", config.getBytes(StandardCharsets.UTF_8));
    }

    private static Map<String, ?> tiers(long r1, long r3) {
        return Map.of("tiers", Map.of("R1", Map.of("storage_bytes", r1), "R3", Map.of("storage_bytes", r3)));
    }

    private static Answer restore(Tenant tenant, String account) {
        return tenant.api().post("/v1/accounts/" + account + "/actions/restore", Map.of());
    }

    private static Answer invite(Tenant tenant) {
        return tenant.api()
                .post(
                        "/v1/orgs/" + tenant.org() + "/invitations",
                        Map.of("email", UUID.randomUUID() + "@members.test", "role", "viewer"));
    }

    /** Makes the calls at once and returns how many succeeded. The others must be refused by the plan. */
    private static int race(int calls, IntFunction<Answer> call) throws InterruptedException, ExecutionException {
        CyclicBarrier start = new CyclicBarrier(calls);
        List<Callable<Answer>> all = IntStream.range(0, calls)
                .<Callable<Answer>>mapToObj(i -> () -> {
                    start.await();
                    return call.apply(i);
                })
                .toList();
        int succeeded = 0;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Answer> one : threads.invokeAll(all)) {
                if (one.get().status() < 300) {
                    succeeded++;
                } else {
                    assertThat(one.get().code()).isEqualTo("plan_limit_exceeded");
                }
            }
        }
        return succeeded;
    }
}

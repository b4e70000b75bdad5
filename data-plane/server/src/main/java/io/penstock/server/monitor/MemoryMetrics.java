package io.penstock.server.monitor;

import io.penstock.broker.Account;
import io.penstock.broker.Broker;
import io.penstock.broker.memory.AccountMemory;
import io.penstock.broker.memory.MemoryKind;
import io.penstock.broker.memory.MemoryStats;
import io.penstock.jetstream.account.MemoryLedger;
import io.penstock.server.memory.MemoryPlan;
import io.penstock.server.metrics.Scrape;

/** The memory plan in {@code /metrics}: each budget with its use and refusals, and what accounts hold of it. */
final class MemoryMetrics {
    private final Scrape scrape;

    MemoryMetrics(Scrape scrape) {
        this.scrape = scrape;
    }

    void process(MemoryPlan plan) {
        Runtime runtime = Runtime.getRuntime();
        scrape.gauge("penstock_process_resident_bytes", "Memory of the process.", ProcessFigures.residentBytes());
        scrape.gauge("penstock_process_limit_bytes", "Memory that the process plans for, 0 if unknown.", plan.limit());
        scrape.gauge("penstock_heap_used_bytes", "Java heap in use.", runtime.totalMemory() - runtime.freeMemory());
        scrape.gauge("penstock_heap_limit_bytes", "Largest Java heap.", plan.heap());
        scrape.gauge("penstock_direct_limit_bytes", "Most direct memory.", plan.direct());
    }

    void broker(Broker broker) {
        MemoryStats stats = broker.memory();
        stats.budgets().forEach((kind, usage) -> {
            String name = name(kind);
            budget(name, usage.limit(), usage.used());
            refusals(name, usage.refusals());
            scrape.counter(
                    "penstock_memory_evictions",
                    "Connections cut off or caches dropped.",
                    usage.evictions(),
                    "budget",
                    name);
        });
        scrape.counter(
                "penstock_direct_allocation_failures", "Times direct memory ran out.", stats.allocationFailures());
        for (Account account : broker.accounts().accounts()) {
            AccountMemory memory = account.memory();
            held(account.name(), name(MemoryKind.OUTPUT), memory.output().charged());
            held(account.name(), name(MemoryKind.INPUT), memory.input().charged());
            held(
                    account.name(),
                    name(MemoryKind.SUBSCRIPTIONS),
                    memory.subscriptions().charged());
            held(account.name(), name(MemoryKind.PLANS), memory.plans().charged());
        }
    }

    void jetStream(JetStreamSource.Memory memory) {
        MemoryLedger ledger = memory.ledger();
        budget("jetstream", ledger.budget(), ledger.used());
        refusals("jetstream", ledger.refusals());
        ledger.byAccount().forEach((account, bytes) -> held(account, "jetstream", bytes));
        budget("index", memory.indexBudget(), memory.indexUsed());
    }

    private static String name(MemoryKind kind) {
        return switch (kind) {
            case OUTPUT -> "pending_output";
            case INPUT -> "input";
            case SUBSCRIPTIONS -> "subscriptions";
            case PLANS -> "delivery_plans";
        };
    }

    private void budget(String name, long limit, long used) {
        scrape.gauge("penstock_memory_budget_bytes", "Size of the budget.", limit, "budget", name);
        scrape.gauge("penstock_memory_used_bytes", "Bytes charged to the budget.", used, "budget", name);
    }

    private void refusals(String budget, long count) {
        scrape.counter("penstock_memory_refusals", "Requests refused at the budget's limit.", count, "budget", budget);
    }

    private void held(String account, String budget, long bytes) {
        if (bytes > 0) {
            scrape.gauge(
                    "penstock_account_memory_bytes",
                    "Bytes charged to the account.",
                    bytes,
                    "account",
                    account,
                    "budget",
                    budget);
        }
    }
}

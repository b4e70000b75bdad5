package io.penstock.benchmarks.load;

import io.penstock.benchmarks.comparison.Report.Round;
import io.penstock.benchmarks.load.NatsBench.Figures;
import io.penstock.benchmarks.process.Period;
import io.penstock.benchmarks.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Core messages from one publisher of the nats CLI to its subscribers. */
public final class PubSubLoad {
    /** One shape of traffic; messages are per publisher. */
    public record Scenario(String name, int size, int subscribers, int messages) {}

    private PubSubLoad() {}

    /** @param flags more for the CLI, each behind a space */
    public static Round run(Path cli, ServerProcess server, String flags, Scenario scenario)
            throws IOException, InterruptedException {
        String shape = " bench.core" + flags + " --size " + scenario.size() + " --msgs ";
        NatsBench subscribers = NatsBench.start(
                cli, server.url(), "sub" + shape + scenario.messages() + " --clients " + scenario.subscribers());
        awaitSubscribers();
        long cpu = server.cpuNanos();
        Figures published = NatsBench.start(cli, server.url(), "pub" + shape + scenario.messages() + " --clients 1")
                .await();
        Figures received = subscribers.await();
        long used = server.cpuNanos() - cpu;
        double rate = Math.min(published.rate(), received.rate() / scenario.subscribers());
        return new Round(rate, (double) used / scenario.messages(), 0);
    }

    /** The CLI says nothing when its subscriptions stand; both servers get the same generous moment. */
    public static void awaitSubscribers() throws InterruptedException {
        Period.elapse(Duration.ofMillis(700));
    }
}

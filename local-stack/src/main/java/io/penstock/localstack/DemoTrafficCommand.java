package io.penstock.localstack;

import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.localstack.demo.Traffic;
import io.penstock.localstack.service.Demo;
import io.penstock.localstack.service.Stack;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs the demo tenant's programs; started by {@code up --demo}. */
@Command(name = "demo-traffic", hidden = true, description = "Publishes and consumes as the demo tenant.")
final class DemoTrafficCommand implements Callable<Integer> {
    private static final Duration MAX_REQUEST_TIME = Duration.ofSeconds(30);

    @Mixin
    private HomeOption home;

    @Override
    public Integer call() throws Exception {
        Stack stack = home.startedStack();
        Demo demo = new Demo(stack);
        // The client also uses the connection timeout for JetStream requests.
        Options options = Options.builder()
                .server(stack.defaultRegion().brokerUrls())
                .credentialPath(demo.credentials().toString())
                .connectionName("shop")
                .connectionTimeout(MAX_REQUEST_TIME)
                .maxReconnects(-1)
                .build();
        Traffic traffic = new Traffic(Nats.connect(options), new Random());
        traffic.start();
        demo.markReady();
        traffic.run();
        return 0;
    }
}

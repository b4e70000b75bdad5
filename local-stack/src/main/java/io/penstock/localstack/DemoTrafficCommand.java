package io.penstock.localstack;

import io.penstock.localstack.demo.Scale;
import io.penstock.localstack.demo.Traffic;
import io.penstock.localstack.demo.WebhookReceiver;
import io.penstock.localstack.service.Demo;
import io.penstock.localstack.service.Stack;
import java.net.URI;
import java.util.Random;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs the demo tenant's programs; started by {@code up --demo}. */
@Command(name = "demo-traffic", hidden = true, description = "Publishes and consumes as the demo tenant.")
final class DemoTrafficCommand implements Callable<Integer> {
    @Mixin
    private HomeOption home;

    @Override
    public Integer call() throws Exception {
        run(home.startedStack());
        return 0;
    }

    static void run(Stack stack) throws Exception {
        Demo demo = new Demo(stack);
        WebhookReceiver.start(demo.webhook());
        Traffic traffic = new Traffic(demo.connect(), new Random());
        traffic.start();
        String devicePassword = demo.login().devicePassword();
        if (devicePassword != null) {
            URI broker = URI.create(stack.defaultRegion().mqttUrls().getFirst());
            Thread.ofPlatform().daemon().start(new Scale(broker, devicePassword, new Random()));
        }
        demo.markReady();
        traffic.run();
    }
}

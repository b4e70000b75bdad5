package io.penstock.localstack.service;

import io.penstock.localstack.home.Region;
import io.penstock.localstack.process.Java;
import io.penstock.localstack.process.Probe;
import io.penstock.localstack.process.ProcessSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs the connectors of one region. */
public final class ConnectorWorker implements Service {
    private static final String ALLOW = "PENSTOCK_CONNECTORS_ALLOW";

    private final Stack stack;
    private final int index;

    /** @param index the region's place in {@link Stack#regions} */
    public ConnectorWorker(Stack stack, int index) {
        this.stack = stack;
        this.index = index;
    }

    @Override
    public String name() {
        return index == 0 ? "connectors" : "connectors-" + region().name();
    }

    @Override
    public void prepare() {
        // The worker stores nothing.
    }

    @Override
    public ProcessSpec process() {
        Map<String, String> variables = new HashMap<>();
        variables.put(
                "PENSTOCK_CONTROL_PLANE_URL",
                "http://127.0.0.1:" + stack.ports().console());
        variables.put(
                "PENSTOCK_ACCOUNT_SERVICE_URL",
                "http://127.0.0.1:" + stack.ports().accountService());
        variables.put("PENSTOCK_BROKER_URLS", region().brokerUrls());
        variables.put("PENSTOCK_CONNECTORS_REGION", region().name());
        variables.put("PENSTOCK_CONNECTORS_HEARTBEAT_SECRET", stack.secrets().heartbeatStatement());
        variables.put("PENSTOCK_CONNECTORS_GRANT_SECRET", stack.secrets().grantStatement());
        variables.put("PENSTOCK_CONNECTORS_HTTP_PORT", Integer.toString(port()));
        // Only the demo's webhook receiver listens on this loopback address.
        variables.put(ALLOW, "127.0.0.2," + System.getenv().getOrDefault(ALLOW, ""));
        return new ProcessSpec(
                List.of(
                        Java.executable(),
                        "-Xms16m",
                        "-Xmx96m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-jar",
                        stack.programs().connectors().toString()),
                stack.home().data(name()),
                variables);
    }

    @Override
    public boolean ready() {
        return Probe.answers("http://127.0.0.1:" + port() + "/q/health/ready");
    }

    private Region region() {
        return stack.regions().get(index);
    }

    private int port() {
        return stack.ports().connectors().get(index);
    }
}

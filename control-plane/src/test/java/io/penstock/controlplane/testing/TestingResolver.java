package io.penstock.controlplane.testing;

import io.penstock.egress.Resolver;
import io.quarkus.arc.Unremovable;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Knows only the names that a test gives it, so no test looks a real name up. */
@Alternative
@Priority(1)
@Singleton
@Unremovable
public class TestingResolver implements Resolver {
    private final Map<String, List<InetAddress>> names = new ConcurrentHashMap<>();
    private final List<String> asked = new CopyOnWriteArrayList<>();

    public void set(String host, String... addresses) {
        names.put(host, Arrays.stream(addresses).map(InetAddress::ofLiteral).toList());
    }

    public List<String> asked() {
        return asked;
    }

    @Override
    public List<InetAddress> resolve(String host) {
        asked.add(host);
        return names.getOrDefault(host, List.of());
    }
}

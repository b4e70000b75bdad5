package io.penstock.connectors.kafka;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.function.Supplier;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.HostResolver;

/** Gives a Kafka client only the addresses that its connector may reach. A client made outside {@link #create} gets none. */
public class GuardedResolver implements HostResolver {
    private static final ScopedValue<HostResolver> CURRENT = ScopedValue.newInstance();

    private final HostResolver delegate = CURRENT.orElse(host -> {
        throw new UnknownHostException("this Kafka client has no network guard");
    });

    protected GuardedResolver() {}

    /** Throws if the class path has Kafka's own resolver before our replacement. */
    public static void requireInstalled() {
        if (!GuardedResolver.class.isAssignableFrom(DefaultHostResolver.class)) {
            throw new IllegalStateException(
                    "Kafka's network guard is missing: put penstock-connectors.jar before kafka-clients on the class path");
        }
    }

    /** Calls a Kafka client's constructor. That client uses {@code resolver} from then on. */
    public static <T> T create(HostResolver resolver, Supplier<T> constructor) {
        requireInstalled();
        return ScopedValue.where(CURRENT, resolver).call(constructor::get);
    }

    @Override
    public final InetAddress[] resolve(String host) throws UnknownHostException {
        return delegate.resolve(host);
    }
}

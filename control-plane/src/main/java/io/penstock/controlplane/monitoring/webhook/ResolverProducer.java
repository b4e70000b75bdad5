package io.penstock.controlplane.monitoring.webhook;

import io.penstock.egress.Resolver;
import io.penstock.egress.SystemResolver;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

@Singleton
class ResolverProducer {
    @Produces
    @Singleton
    Resolver resolver() {
        return new SystemResolver();
    }
}

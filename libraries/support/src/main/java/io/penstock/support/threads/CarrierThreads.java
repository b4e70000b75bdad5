package io.penstock.support.threads;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.lang.management.ManagementFactory;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * Gives virtual threads more carrier threads than the default of one for each processor. On JDK 25 a virtual thread
 * keeps its carrier while it waits for a class to load or initialise. If that class waits for another virtual thread
 * and no carrier is free, the process deadlocks. The JVM starts carriers only as they are needed.
 */
@Singleton
class CarrierThreads {
    static final int LIMIT = 128;

    void raiseLimit(@Observes @Initialized(ApplicationScoped.class) Object event) {
        if (System.getProperty("jdk.virtualThreadScheduler.parallelism") != null) {
            return;
        }
        VirtualThreadSchedulerMXBean scheduler =
                ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        scheduler.setParallelism(Math.max(LIMIT, scheduler.getParallelism()));
    }
}

package io.penstock.controlplane.recovery.failover;

import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import jakarta.enterprise.context.ApplicationScoped;

/**
 * A {@link RepublishTask} for a stream that keeps last values. It has its own kind, which replicas of 0.6.0 leave alone: they
 * would publish old values over newer ones.
 */
@ApplicationScoped
class RepublishValuesTask implements DueHandler {
    private final RepublishTask republish;

    RepublishValuesTask(RepublishTask republish) {
        this.republish = republish;
    }

    @Override
    public boolean removesData() {
        return republish.removesData();
    }

    @Override
    public String kind() {
        return RepublishTask.VALUES_TASK;
    }

    @Override
    public boolean runsInParallel() {
        return true;
    }

    @Override
    public void run(DueTasks.Task task) {
        republish.run(task);
    }
}

package io.penstock.controlplane.olddata;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.recovery.failover.RepublishTask;
import jakarta.enterprise.context.ApplicationScoped;

/** Converts a task of 0.6.0 that publishes side streams again. */
@ApplicationScoped
class PackedRepublish implements DueHandler {
    private final PackedTasks tasks;

    PackedRepublish(PackedTasks tasks) {
        this.tasks = tasks;
    }

    @Override
    public String kind() {
        return "stream.republish_uncopied";
    }

    @Override
    public void run(DueTasks.Task task) {
        String[] words = task.ref().split(" ", 6);
        ObjectNode job = JsonNodeFactory.instance
                .objectNode()
                .put("stream", words[1])
                .put("side", words[2])
                .put("nextSeq", Long.parseLong(words[3]))
                .put("refused", Long.parseLong(words[4]))
                .put("reason", words[5]);
        tasks.replace(task, RepublishTask.TASK, job);
    }
}

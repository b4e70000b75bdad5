package io.penstock.controlplane.olddata;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.recovery.failover.FailbackTask;
import jakarta.enterprise.context.ApplicationScoped;

/** Converts the task of a failback that 0.5 or 0.6.0 began. */
@ApplicationScoped
class PackedFailback implements DueHandler {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Begins a plan of 0.6.0. One of 0.5 begins with a stream's name, which has no dot. */
    private static final String JSON_PLAN = "2.";

    private final PackedTasks tasks;

    PackedFailback(PackedTasks tasks) {
        this.tasks = tasks;
    }

    @Override
    public String kind() {
        return "stream.fail_back";
    }

    @Override
    public void run(DueTasks.Task task) {
        tasks.replace(task, FailbackTask.TASK, job(task.ref()));
    }

    private static ObjectNode job(String ref) {
        String packed = ref.split(" ", 2)[1];
        ObjectNode job = JSON.createObjectNode();
        job.set("plan", packed.startsWith(JSON_PLAN) ? planOfJson(packed) : planOfWords(packed.split(" ", -1)));
        return job.set("progress", progress(packed.substring(packed.lastIndexOf(' ') + 1)));
    }

    /** The parser ignores the word behind the plan. */
    private static ObjectNode planOfJson(String packed) {
        try {
            return JSON.readValue(packed.substring(JSON_PLAN.length()), ObjectNode.class)
                    .without("asksBroker");
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("a stored plan cannot be read", damaged);
        }
    }

    /** The operations of 0.5 end with the promotion, so they need only the live stream's name. */
    private static ObjectNode planOfWords(String[] words) {
        ObjectNode plan = JSON.createObjectNode()
                .put("created", words[1])
                .put("lastSeq", Long.parseLong(words[2]))
                .put("side", words[6])
                .put("keptFrom", Long.parseLong(words[7]));
        plan.putObject("away").put("name", words[5]).put("region", "").putObject("own");
        plan.putObject("home")
                .put("name", words[0])
                .put("region", words[3])
                .putObject("own")
                .put("num_replicas", Integer.parseInt(words[8]))
                .putObject("metadata")
                .put(MetadataFlag.SINGLE_REPLICA.key(), Boolean.parseBoolean(words[9]) ? "true" : null)
                .put(MetadataFlag.DELETION_PROTECTION.key(), Boolean.parseBoolean(words[4]) ? "true" : null);
        return plan;
    }

    /** A task of 0.5 has no progress before its first run. */
    private static ObjectNode progress(String lastWord) {
        String[] parts = lastWord.split(",", -1);
        ObjectNode progress = JSON.createObjectNode();
        if (parts.length > 2) {
            progress.put("comparedBelow", Long.parseLong(parts[0]))
                    .put("sideState", parts[1])
                    .put("promotions", Integer.parseInt(parts[2]))
                    .put("keptJobs", parts.length > 3 ? Long.parseLong(parts[3]) : 0);
        }
        return progress;
    }
}

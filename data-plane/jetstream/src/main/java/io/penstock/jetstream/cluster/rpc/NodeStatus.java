package io.penstock.jetstream.cluster.rpc;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.jetstream.account.FreePlanUse;
import java.util.List;
import java.util.Map;

/**
 * What a node tells the others of itself, once a second and when something changed.
 *
 * @param free bytes of file storage it could still reserve
 * @param freeMemory bytes of memory storage it could still reserve
 * @param capacity bytes of file storage it has in all
 * @param memoryCapacity bytes of memory storage it has in all
 * @param haAssets replicated streams and consumers it carries
 * @param streams streams it leads
 * @param accounts accounts in use there
 * @param groups what is in each group led there, by its name in the metadata
 * @param led groups led there
 * @param leader who leads the metadata as far as it knows, empty when it knows of nobody
 * @param loops its group loops
 * @param memoryBound accounts that hold their share of its memory
 */
public record NodeStatus(
        @JsonProperty("name") String name,
        @JsonProperty("incarnation") String incarnation,
        @JsonProperty("free") long free,
        @JsonProperty("free_memory") long freeMemory,
        @JsonProperty("capacity") long capacity,
        @JsonProperty("memory_capacity") long memoryCapacity,
        @JsonProperty("ha_assets") int haAssets,
        @JsonProperty("streams") int streams,
        @JsonProperty("accounts") List<String> accounts,
        @JsonProperty("groups") Map<String, Contents> groups,
        @JsonProperty("led") List<Led> led,
        @JsonProperty("leader") String leader,

        @JsonProperty("loops") @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        int loops,

        @JsonProperty("memory_bound") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<String> memoryBound,

        @JsonProperty("free_plan_files") @JsonInclude(JsonInclude.Include.NON_NULL)
        FreePlanUse freePlanFiles,

        @JsonProperty("free_plan_memory") @JsonInclude(JsonInclude.Include.NON_NULL)
        FreePlanUse freePlanMemory) {
    /**
     * What is in a group.
     *
     * @param usage by account and number of replicas
     * @param haConsumers consumers that count towards {@code max_ha_assets}
     */
    public record Contents(
            @JsonProperty("usage") Map<String, Map<Integer, Usage>> usage,
            @JsonProperty("ha_consumers") int haConsumers) {}

    /** Bytes and consumers of an account's streams with one number of replicas. */
    public record Usage(
            @JsonProperty("memory") long memory,
            @JsonProperty("storage") long storage,
            @JsonProperty("consumers") int consumers,

            @JsonProperty("archived") @JsonInclude(JsonInclude.Include.NON_DEFAULT)
            long archived) {
        static final Usage NONE = new Usage(0, 0, 0);

        /** With nothing archived. */
        public Usage(long memory, long storage, int consumers) {
            this(memory, storage, consumers, 0);
        }

        public Usage plus(Usage other) {
            return new Usage(
                    memory + other.memory,
                    storage + other.storage,
                    consumers + other.consumers,
                    archived + other.archived);
        }
    }

    /**
     * A group led there.
     *
     * @param ledNanos for how long
     * @param current nodes that could take over
     * @param whole whether all replicas are current
     */
    public record Led(
            @JsonProperty("group") String group,
            @JsonProperty("led") long ledNanos,
            @JsonProperty("current") List<String> current,
            @JsonProperty("whole") boolean whole) {}

    public NodeStatus {
        accounts = accounts == null ? List.of() : List.copyOf(accounts);
        groups = groups == null ? Map.of() : Map.copyOf(groups);
        memoryBound = memoryBound == null ? List.of() : List.copyOf(memoryBound);
        led = led == null ? List.of() : List.copyOf(led);
        leader = leader == null ? "" : leader;
    }

    /** What accounts on a free plan may store there, and do. */
    public FreePlanUse freePlan(boolean memory) {
        return memory ? freePlanMemory : freePlanFiles;
    }

    /** How many accounts and usage rows it lists. */
    int entries() {
        return accounts.size()
                + groups.values().stream()
                        .mapToInt(group -> group.usage().size())
                        .sum();
    }
}

package io.penstock.admin.backup.archive;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What a backup holds. A backup without a manifest was never finished.
 *
 * @param operator the public key of the installation's operator
 * @param keys the files of the key folder; null when the keys are in account-service's database
 * @param wrappingKeys fingerprints of the wrapping keys; empty when the command could not see them
 * @param home the local stack's own files; null for other installations
 * @param missing what could not be backed up, with the reason
 * @param failedAccounts those whose streams are all there but may lack a job that moved, each with a reason
 */
public record Manifest(
        String operator,
        String finished,
        List<Dump> databases,
        Part keys,
        List<String> wrappingKeys,
        Part home,
        List<Usage> usage,
        List<StreamCopy> streams,
        List<String> missing,
        List<String> failedAccounts) {

    public Manifest {
        // Earlier releases wrote none.
        failedAccounts = failedAccounts == null ? List.of() : failedAccounts;
    }

    /** @param bytes before encryption */
    public record Part(String name, long bytes) {}

    /**
     * @param server the server's major version
     * @param tool the major version of pg_dump
     * @param roles those that own something or have a privilege
     */
    public record Dump(String database, int server, int tool, List<String> roles, Part part) {}

    /** The reports that billing had not read. */
    public record Usage(String region, long reports, Part part) {}

    /**
     * @param created the stream's creation time, as the broker wrote it
     * @param superseded whether a promoted mirror had taken the stream's subjects
     * @param changedConfig null unless the configuration changed between the stream's copy and the database dumps
     */
    public record StreamCopy(
            String account,
            String region,
            String name,
            String created,
            long messages,
            boolean superseded,
            JsonNode changedConfig,
            Part part) {

        public StreamCopy {
            changedConfig = changedConfig == null || changedConfig.isNull() ? null : changedConfig;
        }

        public StreamCopy withConfig(JsonNode config) {
            return new StreamCopy(account, region, name, created, messages, superseded, config, part);
        }
    }

    public Catalog.State state() {
        if (!missing.isEmpty()) {
            return Catalog.State.INCOMPLETE;
        }
        return failedAccounts.isEmpty() ? Catalog.State.COMPLETE : Catalog.State.PARTIAL;
    }

    public List<Part> parts() {
        return Stream.of(
                        databases.stream().map(Dump::part),
                        Stream.of(keys, home).filter(Objects::nonNull),
                        usage.stream().map(Usage::part),
                        streams.stream().map(StreamCopy::part))
                .flatMap(parts -> parts)
                .toList();
    }

    public long bytes() {
        return parts().stream().mapToLong(Part::bytes).sum();
    }
}

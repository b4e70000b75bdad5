package io.penstock.admin.backup.streams;

import io.penstock.admin.backup.archive.Manifest.StreamCopy;
import io.penstock.admin.backup.service.AccountGoneException;
import io.penstock.admin.backup.service.Installation.Region;
import io.penstock.admin.backup.work.Workers;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Json;
import io.penstock.protocol.mqtt.MqttStreams;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * The MQTT streams that devices created by reconnecting after the backup's were lost. Devices would go on using them
 * instead of the restored ones, even in another region.
 */
public final class NewerMqttStreams {
    private record Found(String account, Region region, String name, String created, long messages) {
        boolean isIn(StreamCopy copy) {
            return account.equals(copy.account()) && region.name().equals(copy.region()) && name.equals(copy.name());
        }

        boolean isOriginalOf(StreamCopy copy) {
            return isIn(copy) && created.equals(copy.created());
        }
    }

    private final Nodes nodes;
    private final Workers workers;
    private final Map<String, List<Found>> byAccount = new ConcurrentSkipListMap<>();

    private NewerMqttStreams(Nodes nodes, Workers workers) {
        this.nodes = nodes;
        this.workers = workers;
    }

    /** Call this before any stream is restored, because a restored stream has a new creation time too. */
    public static NewerMqttStreams find(Nodes nodes, List<StreamCopy> streams, Workers workers) throws IOException {
        NewerMqttStreams newer = new NewerMqttStreams(nodes, workers);
        Map<String, List<StreamCopy>> copies = streams.stream()
                .filter(copy -> MqttStreams.isMqtt(copy.name()))
                .collect(Collectors.groupingBy(StreamCopy::account));
        if (!copies.isEmpty()) {
            workers.each(
                    "Looking for newer MQTT streams",
                    copies.keySet(),
                    account -> newer.compare(account, copies.get(account)));
        }
        return newer;
    }

    private void compare(String account, List<StreamCopy> copies) throws IOException {
        List<Found> present = present(account);
        List<String> lost = copies.stream()
                .filter(copy -> present.stream().noneMatch(found -> found.isOriginalOf(copy)))
                .map(StreamCopy::name)
                .toList();
        List<Found> newer = present.stream()
                .filter(found -> lost.contains(found.name) && copies.stream().noneMatch(found::isOriginalOf))
                .toList();
        if (!newer.isEmpty()) {
            byAccount.put(account, newer);
        }
    }

    private List<Found> present(String account) throws IOException {
        List<Found> present = new ArrayList<>();
        for (Region region : nodes.regions()) {
            try (Link link = nodes.link(account, region)) {
                for (String name : MqttStreams.NAMES) {
                    link.retrying(() -> link.info(name))
                            .ifPresent(info -> present.add(new Found(
                                    account,
                                    region,
                                    name,
                                    info.path("created").asText(),
                                    info.at("/state/messages").asLong())));
                }
            } catch (AccountGoneException _) {
                return List.of();
            } catch (BrokerException e) {
                // The restore of these streams fails in the same way, and --allow-missing decides on that.
                workers.progress()
                        .warn("the MQTT streams of account " + account + " in " + region.name()
                                + " cannot be looked up: " + e.getMessage());
            }
        }
        return present;
    }

    /** Whether one of them has the name and the region of this copy. */
    boolean displace(StreamCopy copy) {
        return byAccount.getOrDefault(copy.account(), List.of()).stream().anyMatch(found -> found.isIn(copy));
    }

    /** Warns of each stream, and stops the restore unless the operator has chosen to keep them. */
    public void keep(boolean chosen) {
        List<Found> all = byAccount.values().stream().flatMap(List::stream).toList();
        all.forEach(found -> workers.progress()
                .warn("stream %s of account %s in %s is not the backup's, and has %d messages"
                        .formatted(found.name, found.account, found.region.name(), found.messages)));
        if (!all.isEmpty() && !chosen) {
            throw new AdminException("devices have reconnected and created new MQTT streams. Run this restore again"
                    + " with --replace-mqtt to delete them and restore the backup's sessions and retained messages,"
                    + " or with --keep-mqtt to keep them.");
        }
    }

    public void delete() throws IOException {
        workers.each("Deleting newer MQTT streams", byAccount.keySet(), account -> {
            for (Found found : byAccount.get(account)) {
                try (Link link = nodes.link(account, found.region)) {
                    link.retrying(() -> link.api("STREAM.DELETE." + found.name, Json.object()));
                } catch (BrokerException e) {
                    if (e.code() != BrokerException.NO_STREAM) {
                        throw e;
                    }
                }
            }
        });
    }
}

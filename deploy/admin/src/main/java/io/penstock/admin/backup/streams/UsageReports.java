package io.penstock.admin.backup.streams;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.backup.service.Installation.Region;
import io.penstock.admin.support.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Copies the usage reports that billing has not read. The nodes make the usage stream themselves, so a restore publishes
 * the reports again. Billing counts a report once, however often it comes.
 */
public final class UsageReports {
    private static final String STREAM = "USAGE";

    private final Nodes nodes;
    private final Backup backup;
    private final List<String> missing = new ArrayList<>();

    record Report(String subject, byte[] data) {}

    public UsageReports(Nodes nodes, Backup backup) {
        this.nodes = nodes;
        this.backup = backup;
    }

    /** Call before the databases' snapshots: a report that leaves the stream meanwhile is then in billing's. */
    public List<Manifest.Usage> save() throws IOException {
        List<Manifest.Usage> saved = new ArrayList<>();
        for (Region region : nodes.regions()) {
            String part = "usage-" + (saved.size() + 1);
            try (Link link = nodes.metering(region)) {
                if (region.connected()) {
                    saved.add(link.retrying(() -> save(link, region, part)));
                }
            } catch (BrokerException e) {
                missing.add("usage reports in " + region.name() + ": " + e.getMessage());
            }
        }
        return saved;
    }

    private Manifest.Usage save(Link link, Region region, String name) throws IOException {
        long last = link.info(STREAM)
                .map(info -> info.at("/state/last_seq").asLong())
                .orElse(0L);
        AtomicLong count = new AtomicLong();
        Manifest.Part part = backup.write(name, out -> {
            for (long sequence = 1; sequence <= last; ) {
                Optional<JsonNode> message = next(link, sequence);
                if (message.isEmpty()) {
                    return;
                }
                out.write(Json.bytes(Json.MAPPER.treeToValue(message.get(), Report.class)));
                out.write('\n');
                count.incrementAndGet();
                sequence = message.get().path("seq").asLong() + 1;
            }
        });
        return new Manifest.Usage(region.name(), count.get(), part);
    }

    private static Optional<JsonNode> next(Link link, long sequence) throws IOException {
        try {
            JsonNode query = Json.object().put("seq", sequence).put("next_by_subj", "usage.>");
            return Optional.of(link.api("STREAM.MSG.GET." + STREAM, query).path("message"));
        } catch (BrokerException e) {
            if (e.code() == BrokerException.NO_MESSAGE) {
                return Optional.empty();
            }
            throw e;
        }
    }

    public void restore(List<Manifest.Usage> saved) throws IOException {
        for (Region region : nodes.regions()) {
            for (Manifest.Usage usage : saved) {
                if (usage.region().equals(region.name())) {
                    restore(region, usage.part());
                }
            }
        }
    }

    private void restore(Region region, Manifest.Part part) throws IOException {
        try (Link link = nodes.metering(region);
                BufferedReader lines = new BufferedReader(new InputStreamReader(backup.read(part), UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Report report = Json.MAPPER.readValue(line, Report.class);
                link.retrying(() -> link.ask(report.subject(), report.data(), Link.ANSWER));
            }
        } catch (BrokerException e) {
            missing.add("usage reports in " + region.name() + ": " + e.getMessage());
        }
    }

    /** What could not be saved or restored, and why. */
    public List<String> missing() {
        return List.copyOf(missing);
    }
}

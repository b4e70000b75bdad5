package io.penstock.accountservice.config;

import jakarta.inject.Singleton;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.eclipse.microprofile.config.Config;

/** The regions and their nodes. The first is the default region, whose nodes are {@code penstock.broker.urls}. */
@Singleton
public class RegionSettings {
    private final SequencedMap<String, List<String>> urls = new LinkedHashMap<>();

    RegionSettings(ServiceConfig service, Config config) {
        List<String> names = service.regions().stream().map(String::strip).toList();
        urls.put(names.getFirst(), service.broker().urls());
        for (String name : names.subList(1, names.size())) {
            // Read by key, because a mapping cannot tell a dash from a dot in the name of an environment variable.
            List<String> own = config.getValues("penstock.region." + name + ".broker-urls", String.class);
            if (urls.put(name, own) != null) {
                throw new IllegalArgumentException("penstock.regions names " + name + " twice");
            }
        }
    }

    /** Client URLs of nodes by region, in the configured order. */
    public Map<String, List<String>> brokerUrls() {
        return new LinkedHashMap<>(urls);
    }

    public String defaultRegion() {
        return urls.firstEntry().getKey();
    }

    public boolean several() {
        return urls.size() > 1;
    }
}

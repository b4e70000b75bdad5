package io.penstock.controlplane.clients.region;

import io.quarkus.runtime.Startup;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/** The configured regions. The first is the default region, and has the keys of an installation without regions. Immutable. */
@Startup
@Singleton
public class Regions {
    /** Lower case, because names are signed as tags of a JWT. */
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,31}");

    private final List<Region> all;
    private final Optional<String> domain;

    @Inject
    Regions(Config config) {
        this(key -> config.getOptionalValues(key, String.class).orElse(List.of()));
    }

    /** @param settings the values of a configuration key; none when it is not set */
    public Regions(Function<String, List<String>> settings) {
        Function<String, List<String>> values = key ->
                settings.apply("penstock." + key).stream().map(String::strip).toList();
        List<String> names = values.apply("regions");
        List<Region> read = new ArrayList<>();
        for (String name : names.isEmpty() ? List.of("default") : names) {
            if (!NAME.matcher(name).matches()
                    || read.stream().anyMatch(other -> other.name().equals(name))) {
                throw new IllegalArgumentException("penstock.regions: \"" + name
                        + "\" must occur once and have 1 to 32 lower-case letters, digits and dashes, a letter first");
            }
            read.add(read(name, read.isEmpty(), values));
        }
        this.all = List.copyOf(read);
        this.domain = values.apply("jetstream-domain").stream().findFirst();
    }

    private static Region read(String name, boolean first, Function<String, List<String>> values) {
        String prefix = first ? "" : "region." + name + ".";
        return new Region(
                name,
                required(prefix + "client-urls", values),
                values.apply(prefix + "websocket-urls"),
                values.apply(prefix + "leaf-urls"),
                mqttUrls(prefix + "mqtt-urls", values),
                required(first ? "broker.urls" : prefix + "broker-urls", values));
    }

    private static List<String> mqttUrls(String key, Function<String, List<String>> values) {
        List<String> urls = values.apply(key);
        for (String url : urls) {
            if (!url.matches("(?i)mqtts?://\\S+") || URI.create(url).getHost() == null) {
                throw new IllegalArgumentException(
                        "penstock." + key + ": \"" + url + "\" must be mqtt://HOST:PORT or mqtts://HOST:PORT");
            }
        }
        return urls;
    }

    private static List<String> required(String key, Function<String, List<String>> values) {
        List<String> found = values.apply(key);
        if (found.isEmpty()) {
            throw new IllegalArgumentException("penstock." + key + " is not set");
        }
        return found;
    }

    public List<Region> all() {
        return all;
    }

    public boolean several() {
        return all.size() > 1;
    }

    /** The JetStream domain, which all regions share. */
    public Optional<String> domain() {
        return domain;
    }

    public Optional<Region> named(String name) {
        return all.stream().filter(region -> region.name().equals(name)).findFirst();
    }

    /** An account's home: the default region if it names none, or one that is no longer configured. */
    public Region home(String homeRegion) {
        return named(homeRegion).orElse(all.getFirst());
    }

    /** The regions in which an account may be used: its home, then the others in the configured order. */
    public List<Region> open(String homeRegion, List<String> otherRegions) {
        return Stream.concat(
                        Stream.of(home(homeRegion)),
                        all.stream().filter(region -> otherRegions.contains(region.name())))
                .distinct()
                .toList();
    }

    public static List<String> names(List<Region> regions) {
        return regions.stream().map(Region::name).toList();
    }
}

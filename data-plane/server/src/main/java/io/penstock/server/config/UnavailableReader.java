package io.penstock.server.config;

import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Settings of features that this version does not have. What would be missed is refused; what a file only carries along
 * (a listener that nobody is asked to use, a tuning value, a feature turned off) is accepted with a warning.
 */
final class UnavailableReader {
    static final String NO_PROFILING =
            "no port is opened and /debug/pprof is not served; profile the JVM with Flight Recorder (jcmd PID JFR.start)";

    private final Problems problems;

    UnavailableReader(Problems problems) {
        this.problems = problems;
    }

    boolean key(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "ocsp" -> {
                if (!(value instanceof ConfigValue.Flag flag) || flag.value()) {
                    problems.unavailable(key, value, "OCSP stapling is");
                }
            }
            case "ocsp_cache" -> problems.ignored(key, value, "there are no OCSP checks");

            case "proxies" -> {
                if (!Values.block(key, value).entries().isEmpty()) {
                    problems.unavailable(key, value, "trusted proxies are");
                }
            }
            case "allowed_algorithms" -> algorithms(key, value);
            case "prof_port" -> {
                if (Values.whole(value) != 0) {
                    problems.ignored(key, value, NO_PROFILING);
                }
            }
            case "prof_block_rate" -> Values.whole(value);
            case "connect_error_reports", "reconnect_error_reports" -> Values.whole(value);
            default -> {
                return false;
            }
        }
        return true;
    }

    /** The name ed25519 stands for both classical forms of a JWT, which is what a node takes. */
    private void algorithms(String key, ConfigValue value) throws ConfigException {
        Set<String> names = new HashSet<>();
        for (ConfigValue item : value instanceof ConfigValue.Items items ? items.values() : List.of(value)) {
            String name = Values.lower(Values.text(item));
            if (name.startsWith("ml-dsa-")) {
                problems.unavailable(key, item, "post-quantum algorithms (ML-DSA) are");
                return;
            } else if (!name.equals("ed25519") && !name.equals("ed25519-nkey")) {
                throw new ConfigException(
                        item.position(), "unsupported algorithm \"" + Values.text(item) + "\" in " + key);
            }
            names.add(name);
        }
        if (names.isEmpty()) {
            throw new ConfigException(value.position(), key + " cannot be empty");
        } else if (!names.contains("ed25519")) {
            problems.unavailable(key, value, "refusing JWTs of version 1, by a list without \"ed25519\", is");
        }
    }
}

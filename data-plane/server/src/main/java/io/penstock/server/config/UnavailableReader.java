package io.penstock.server.config;

import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;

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
}

package io.penstock.admin.backup;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.penstock.admin.support.AdminException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;

/** A cron schedule in UTC. Pure. */
final class Schedule {
    private static final Map<String, String> NAMED =
            Map.of("@hourly", "0 * * * *", "@daily", "0 0 * * *", "@weekly", "0 0 * * 0", "@monthly", "0 0 1 * *");

    private final String text;
    private final ExecutionTime times;

    Schedule(String text) {
        this.text = text;
        try {
            CronParser parser = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));
            this.times = ExecutionTime.forCron(parser.parse(NAMED.getOrDefault(text.toLowerCase(Locale.ROOT), text))
                    .validate());
        } catch (IllegalArgumentException e) {
            throw new AdminException(
                    "the schedule \"" + text + "\" must have five cron fields, such as \"30 2 * * *\": "
                            + e.getMessage(),
                    e);
        }
    }

    Instant after(Instant time) {
        return times.nextExecution(time.truncatedTo(ChronoUnit.SECONDS).atZone(ZoneOffset.UTC))
                .orElseThrow(() -> new AdminException("the schedule \"" + text + "\" names no time that exists"))
                .toInstant();
    }
}

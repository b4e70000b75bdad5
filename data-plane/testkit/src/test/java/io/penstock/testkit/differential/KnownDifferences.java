package io.penstock.testkit.differential;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Steers a sequence around the differences of docs/reference/differences.md, and around steps whose outcome depends on
 * how the goroutines of nats-server are scheduled.
 */
final class KnownDifferences {
    private static final Pattern PASSES_OVER =
            Pattern.compile("\"filter_subjects?\"|\"max_deliver\":[1-9]|\"deliver_policy\":\"(?!all)|\"reset_seq\"");

    private static final Pattern SCHEDULE = Pattern.compile("(^|\r\n)Nats-Schedule: *[@0]");
    private static final Pattern SETS_OR_ENDS_SCHEDULE =
            Pattern.compile("Nats-Schedule: *(@at 2101-|@every 2h|0 0 0 29)|Nats-Schedule-Next: *purge");
    private static final Pattern ODD_NAME = Pattern.compile("\"name\"\\s*:\\s*(\"\"|\"a[./]b\"|null)");

    /** Whether a message was removed, or a consumer may have passed over one or given one up. */
    private boolean gaps;

    private JsonNode config;
    private JsonNode consumers;

    /** Whether ack floors and stream positions are compared; {@code seen} begins with stream info and consumer list. */
    boolean comparesPositions(List<String> seen) {
        gaps |= lostSome(Replies.json(seen.getFirst()))
                || seen.stream().anyMatch(reply -> PASSES_OVER.matcher(reply).find());
        return !gaps;
    }

    /** Whether the servers may differ on this step. */
    boolean meets(Step step, JsonNode stream, JsonNode consumerInfos) {
        config = stream.path("config");
        consumers = consumerInfos;
        if (pullsWithoutGroup(step) && any(c -> is(c, "priority_policy", "pinned_client"))) {
            return true;
        }
        if (!(step instanceof Step.Request(String subject, String headers, String body))) {
            return false;
        }
        String lower = body.toLowerCase(Locale.ROOT);
        if (lower.contains("allow_msg_counter") && lower.contains("subject_delete_marker_ttl")) {
            // nats-server refuses delete markers on a counter stream only in an update, and we always do.
            return true;
        } else if (subject.startsWith("s.")) {
            return publish(headers);
        } else if (subject.contains(".CONSUMER.")) {
            return consumerRequest(subject, headers, lower);
        } else if (subject.endsWith(".T")) {
            // nats-server does not check the name of an external mirror.
            return lower.contains("\"mirror\"")
                    && lower.contains("\"external\"")
                    && ODD_NAME.matcher(lower).find();
        } else if (subject.contains(".PURGE.")) {
            return any(KnownDifferences::miscountsPurges);
        } else if (subject.contains(".UPDATE.")) {
            boolean toInterest = lower.contains("\"interest\"") && !retains("interest") && !consumers.isEmpty();
            return toInterest || any(KnownDifferences::isStalled);
        } else if (subject.contains(".DIRECT.")) {
            return lower.contains("no_hdr") && (lower.contains("multi_last") || lower.contains("batch"));
        }
        return false;
    }

    /** nats-server serves a pull that is no JSON object whoever is pinned, with an empty pin id if nobody is. */
    private static boolean pullsWithoutGroup(Step step) {
        return switch (step) {
            case Step.Pull pull -> !pull.body().strip().startsWith("{");
            case Step.Ack ack -> ack.body().startsWith("+NXT");
            case Step.Request _ -> false;
        };
    }

    private boolean publish(String headers) {
        // nats-server checks a time zone without a schedule too. A lifetime on a counter stream may be one of two
        // faults.
        if ((headers.contains("Time-Zone") && !SCHEDULE.matcher(headers).find())
                || (headers.contains("TTL") && config.path("allow_msg_counter").asBoolean())) {
            return true;
        }
        // Schedules outlast limits and consumers here, and a cancellation needs one. schedules.api has what is alike.
        if (config.path("allow_msg_schedules").asBoolean()
                && SETS_OR_ENDS_SCHEDULE.matcher(headers).find()) {
            return true;
        }
        boolean limited =
                config.path("max_msgs").asLong() > 0 || config.path("max_bytes").asLong() > 0;
        boolean perSubject = config.path("max_msgs_per_subject").asLong() > 0;
        // A schedule rolls up its subject, and a cancellation purges one.
        if ((headers.contains("Rollup") || headers.contains("Nats-Schedule"))
                && config.path("allow_rollup_hdrs").asBoolean()
                && (limited || any(KnownDifferences::miscountsPurges))) {
            return true;
        }
        // Deliveries would race with the rest of a batch, or with the removals that a limit causes.
        if ((headers.contains("Batch-Commit") && any(KnownDifferences::hasReceiver))
                || ((limited || perSubject) && any(KnownDifferences::isStalled))) {
            return true;
        }
        return headers.contains("TTL") && retains("interest") && !any(c -> !isFiltered(c));
    }

    private boolean consumerRequest(String subject, String headers, String body) {
        Predicate<JsonNode> named = c -> subject.contains(".S." + c.path("name").asText());
        if (!body.isEmpty() && (headers.contains(": x") || headers.contains("99"))) {
            // Two faults: the API level and perhaps the body.
            return true;
        }
        if (subject.contains(".RESET.")) {
            return !any(named.and(c -> !hasReceiver(c)))
                    || !retains("limits")
                    || any(named.and(c -> mayReadOldState(c, body)))
                    || (gaps && !body.matches("\\{\"seq\":[1-9]}"));
        }
        if (subject.contains(".CREATE.")
                && !body.contains("\"pinned_client\"")
                && any(named.and(KnownDifferences::isPinned))) {
            // nats-server keeps the pin when an update removes the policy, and then serves no other pull.
            return true;
        }
        // Without acknowledgements no reply tells when an interest stream has removed a message.
        return subject.contains(".CREATE.")
                && ((retains("interest") && body.contains("\"none\"")) || any(named.and(c -> changesKind(c, body))));
    }

    /**
     * A reset to the first message empties the state in nats-server's memory, so it reads the consumer's file again.
     * The reset does not write that file while an earlier write is still running.
     */
    private boolean mayReadOldState(JsonNode consumer, String reset) {
        boolean pastFirst = reset.matches("\\{\"seq\":[2-9]}")
                || (!reset.contains("seq")
                        && consumer.at("/ack_floor/stream_seq").asLong() > 0);
        return !pastFirst
                && config.path("storage").asText().equals("file")
                && consumer.at("/delivered/consumer_seq").asLong() > 0;
    }

    /** Whether a request changes the filters of a consumer, or makes it durable. */
    private static boolean changesKind(JsonNode consumer, String request) {
        JsonNode settings = consumer.path("config");
        for (String field : List.of("filter_subject", "filter_subjects", "durable_name")) {
            boolean kept = settings.has(field)
                    ? request.contains('"' + field + "\":" + settings.get(field))
                    : !request.contains('"' + field + '"');
            if (!kept) {
                return true;
            }
        }
        return false;
    }

    /** After a purge nats-server keeps the count of a filtered consumer, and ignores naks of messages that stay. */
    private static boolean miscountsPurges(JsonNode consumer) {
        return isFiltered(consumer) || pending(consumer) > 0;
    }

    /** Whether a consumer would deliver as soon as a pending message is gone. */
    private static boolean isStalled(JsonNode consumer) {
        int most = consumer.at("/config/max_ack_pending").asInt();
        return hasReceiver(consumer) && most > 0 && pending(consumer) >= most;
    }

    private static boolean hasReceiver(JsonNode consumer) {
        return consumer.path("num_waiting").asInt() > 0
                || consumer.path("config").has("deliver_subject");
    }

    private static boolean isPinned(JsonNode consumer) {
        return consumer.path("priority_groups").findValue("pinned_client_id") != null;
    }

    private static boolean isFiltered(JsonNode consumer) {
        return consumer.path("config").has("filter_subject")
                || consumer.path("config").has("filter_subjects");
    }

    private static int pending(JsonNode consumer) {
        return consumer.path("num_ack_pending").asInt();
    }

    private static boolean is(JsonNode consumer, String setting, String value) {
        return consumer.path("config").path(setting).asText().equals(value);
    }

    private static boolean lostSome(JsonNode stream) {
        return stream.at("/state/messages").asLong()
                != stream.at("/state/last_seq").asLong();
    }

    private boolean retains(String policy) {
        return config.path("retention").asText().equals(policy);
    }

    private boolean any(Predicate<JsonNode> condition) {
        return consumers.valueStream().anyMatch(condition);
    }
}

package io.penstock.testkit.differential;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Chooses the next step from the state that both servers agree on. Most steps concern stream S and consumers c and d. */
final class Steps {
    private final Dice dice;
    private final Bodies bodies;
    private final Publishes publishes;

    /** The last configurations that were asked for. */
    private Map<String, String> streamConfig = new LinkedHashMap<>();

    private final Map<String, Map<String, String>> consumerConfigs = new HashMap<>();

    /** For each consumer, how many deliveries there were when it was last reset or deleted. */
    private final Map<String, Integer> stale = new HashMap<>();

    private JsonNode stream;
    private JsonNode consumers;
    private List<String> deliveries;

    Steps(Dice dice) {
        this.dice = dice;
        this.bodies = new Bodies(dice);
        this.publishes = new Publishes(dice);
    }

    Step next(JsonNode streamInfo, JsonNode consumerInfos, List<String> ackSubjects) {
        stream = streamInfo;
        consumers = consumerInfos;
        deliveries = ackSubjects;
        if (!stream.has("config") && dice.percent(90)) {
            streamConfig = bodies.choose(Fields.STREAM);
            if (dice.percent(10)) {
                streamConfig
                        .keySet()
                        .removeAll(List.of("retention", "discard", "allow_msg_ttl", "allow_msg_schedules"));
                streamConfig.put("allow_msg_counter", "true");
            }
            return stream("CREATE", streamConfig);
        }
        int roll = dice.below(100);
        if (roll < 34) {
            return publishes.next(stream);
        }
        if (roll < 70) {
            return consume();
        }
        Step.Request request = (Step.Request) (roll < 77 ? consumerRequest() : streamRequest());
        return new Step.Request(request.subject(), level(), request.body());
    }

    private String level() {
        return dice.percent(4) ? "Nats-Required-Api-Level: " + dice.of("1", "+1", "-1", "", "x", "99") + "\r\n" : "";
    }

    private Step consume() {
        if (consumers.isEmpty() || dice.percent(12)) {
            return putConsumer(dice.of("c", "d"));
        }
        List<Integer> open = new ArrayList<>();
        for (int i = 0; i < deliveries.size(); i++) {
            String consumer = deliveries.get(i).split("\\.", -1)[3];
            if (i >= stale.getOrDefault(consumer, 0)) {
                open.add(i);
            }
        }
        if (!open.isEmpty() && dice.percent(50)) {
            return new Step.Ack(dice.of(open), ackBody());
        }
        String name = consumerName();
        String body = dice.percent(85)
                ? bodies.request(pull(name))
                : dice.of("", "1", "2", " 2 ", "+2", "0", "-1", "2.0", "two", "99999999999999999999");
        return new Step.Pull(name, level(), body);
    }

    private Map<String, String> pull(String consumer) {
        Map<String, String> fields = bodies.choose(Fields.PULL);
        String policy = consumerConfigs.getOrDefault(consumer, Map.of()).get("priority_policy");
        if (policy != null && dice.percent(90)) {
            fields.put("group", "\"g\"");
            if (dice.percent(60)) {
                switch (policy) {
                    case "\"overflow\"" ->
                        fields.put(dice.of("min_pending", "min_ack_pending"), dice.of("1", "2", "3"));
                    case "\"pinned_client\"" -> fields.put("id", '"' + dice.of(Client.PIN, Client.PIN, "other") + '"');
                    default -> fields.put("priority", dice.of("0", "1", "9"));
                }
            }
        }
        return fields;
    }

    private String ackBody() {
        if (dice.percent(70)) {
            return dice.of("", "+ACK", "+ACK", "-NAK", "-NAK", "+TERM", "+WPI");
        }
        return dice.of(
                "+OK",
                "+ack",
                "+ACK ",
                " +ACK",
                "+TERM reason",
                "+TERMINATE",
                "+NXT",
                "+NXT 2",
                "+NXT {\"Batch\":2,\"no_wait\":true}",
                "+NXT {",
                "-NAK 1h",
                "-NAK 2562047h",
                "-NAK {\"delay\":" + Bodies.HOUR + "}",
                "-NAK {\"DELAY\":" + Bodies.HOUR + "}",
                "-NAK {\"delay\":9223372036854775807}",
                "-NAK {\"delay\":\"1h\"}",
                "-NAK {\"delay\":" + Bodies.HOUR + "}x",
                "-NAK soon");
    }

    private String consumerName() {
        return consumers.isEmpty() || dice.percent(5)
                ? dice.of("c", "d")
                : consumers.get(dice.below(consumers.size())).get("name").asText();
    }

    private Step putConsumer(String name) {
        Map<String, String> config = consumerConfigs.get(name);
        if (config == null || consumers.isEmpty() || dice.percent(20)) {
            config = newConsumer(name);
            consumerConfigs.put(name, config);
        } else if (dice.percent(80)) {
            bodies.change(config, Fields.CONSUMER);
            // The default of 30 s could run out on a slow machine.
            config.putIfAbsent("ack_policy", "\"explicit\"");
            config.putIfAbsent("ack_wait", Bodies.HOUR);
        }
        Map<String, String> request = new LinkedHashMap<>();
        request.put("stream_name", dice.percent(98) ? "\"S\"" : "\"T\"");
        request.put("config", bodies.object(config));
        if (dice.percent(20)) {
            request.put("action", dice.of("\"create\"", "\"update\"", "\"\"", "\"Create\"", "null"));
        }
        if (dice.percent(4)) {
            request.put("pedantic", "true");
        }
        String subject = dice.percent(88)
                ? "CONSUMER.CREATE.S." + name
                : dice.of("CONSUMER.DURABLE.CREATE.S." + name, "CONSUMER.CREATE.S." + name + ".s.a");
        return Step.api(subject, bodies.request(request));
    }

    private Map<String, String> newConsumer(String name) {
        Map<String, String> config = bodies.choose(Fields.CONSUMER);
        if (dice.percent(85)) {
            config.put("durable_name", '"' + name + '"');
        } else {
            config.put("inactive_threshold", Bodies.HOUR);
        }
        if (dice.percent(15)) {
            config.put("deliver_subject", "\"push." + name + '"');
        } else if (dice.percent(25)) {
            config.put("priority_policy", bodies.pick(Fields.POLICIES));
            config.put("priority_groups", "[\"g\"]");
            config.put("priority_timeout", Bodies.HOUR);
        } else if (dice.percent(10)) {
            // Nobody listens, since this policy sends a heartbeat every second.
            config.put("deliver_subject", "\"unheard\"");
            config.put("ack_policy", "\"flow_control\"");
            config.remove("ack_wait");
        }
        if (dice.percent(8)) {
            config.put("deliver_policy", "\"by_start_sequence\"");
            config.put("opt_start_seq", dice.of("1", "2", "9"));
        } else if (dice.percent(5)) {
            config.put("deliver_policy", "\"by_start_time\"");
            config.put("opt_start_time", dice.of("\"2001-01-01T00:00:00Z\"", "\"2101-01-01T00:00:00Z\""));
        }
        return config;
    }

    private Step consumerRequest() {
        String name = consumerName();
        return switch (dice.below(8)) {
            case 0 -> Step.api("CONSUMER.INFO.S." + name, noBody());
            case 1 -> Step.api("CONSUMER." + dice.of("NAMES", "LIST") + ".S", bodies.request(Fields.CONSUMERS));
            case 2 -> Step.api("CONSUMER.PAUSE.S." + name, bodies.request(Fields.PAUSE));
            case 3 -> {
                stale.put(name, deliveries.size());
                yield Step.api("CONSUMER.RESET.S." + name, bodies.request(Fields.RESET));
            }
            case 4 -> {
                stale.put(name, deliveries.size());
                yield Step.api("CONSUMER.DELETE.S." + name, noBody());
            }
            case 5 -> Step.api("CONSUMER.UNPIN.S." + name, bodies.request(Fields.UNPIN));
            default -> putConsumer(name);
        };
    }

    private Step streamRequest() {
        return switch (dice.below(19)) {
            case 0, 1, 2 -> {
                Map<String, String> changed = new LinkedHashMap<>(streamConfig);
                bodies.change(changed, Fields.STREAM);
                streamConfig = dice.percent(50) ? changed : streamConfig;
                yield stream(dice.percent(85) ? "UPDATE" : "CREATE", changed);
            }
            case 3 -> Step.api("STREAM.INFO." + dice.of("S", "S", "T"), bodies.request(Fields.INFO));
            case 4 -> Step.api("STREAM." + dice.of("NAMES", "LIST"), bodies.request(Fields.STREAMS));
            case 5, 6 -> Step.api("STREAM.PURGE.S", bodies.request(Fields.PURGE));
            case 7, 8, 9 -> Step.api("STREAM.MSG.DELETE.S", bodies.request(Fields.DELETE));
            case 10, 11 -> Step.api("STREAM.MSG.GET.S", bodies.request(Fields.GET));
            case 12, 13 -> Step.api("DIRECT.GET.S", bodies.request(Fields.GET));
            case 14 ->
                Step.api("DIRECT.GET.S." + dice.of("s.a", "s.b"), dice.percent(70) ? "" : bodies.request(Fields.GET));
            case 15, 16, 17 -> copy();
            default ->
                dice.percent(50)
                        ? Step.api("STREAM.DELETE.T", noBody())
                        : Step.api(
                                "STREAM.CREATE.T",
                                "{\"name\":\"" + dice.of("T", "T", "t") + "\",\"subjects\":[\"" + dice.of("t", "s.a")
                                        + "\"]}");
        };
    }

    /** Creates or updates T as a mirror or with sources. */
    private Step copy() {
        Map<String, String> fields = bodies.choose(Fields.COPY);
        fields.put("name", "\"T\"");
        boolean mirror = dice.percent(45);
        if (mirror) {
            fields.put("mirror", origin());
        }
        if (dice.percent(mirror ? 5 : 90)) {
            fields.put("sources", "[" + origin() + (dice.percent(40) ? "," + origin() : "") + "]");
        }
        return Step.api("STREAM." + dice.of("CREATE", "CREATE", "UPDATE") + ".T", bodies.request(fields));
    }

    private String origin() {
        return bodies.object(bodies.choose(Fields.ORIGIN));
    }

    private Step stream(String verb, Map<String, String> config) {
        Map<String, String> fields = new LinkedHashMap<>(config);
        fields.put("name", "\"S\"");
        return Step.api("STREAM." + verb + ".S", bodies.request(fields));
    }

    private String noBody() {
        return dice.percent(75) ? "" : dice.of("{}", " { } ", " ", "null", "{\"a\":1}");
    }
}

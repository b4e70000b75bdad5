package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.support.problem.ProblemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reaches an account's MQTT streams, which the broker creates at first use and leaves out of its lists. */
public final class MqttStorage {

    private static final int JETSTREAM_OFF = 10039;

    private final JetStream jetStream;
    private final String account;

    public MqttStorage(JetStream jetStream, String account) {
        this.jetStream = jetStream;
        this.account = account;
    }

    /** The info of one of the streams, if it exists. */
    public Optional<StreamInfo> info(String stream) {
        try {
            return JetStream.ifThere(() -> jetStream.stream(account, stream));
        } catch (ProblemException refused) {
            if (Integer.valueOf(JETSTREAM_OFF).equals(refused.params().get("err_code"))) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    public List<StreamInfo> infos() {
        return MqttStreams.NAMES.stream().flatMap(name -> info(name).stream()).toList();
    }

    /** As {@link #infos}, with the copies that other regions made while they were cut off. */
    public List<StreamInfo> infosInAllRegions() {
        List<StreamInfo> all = new ArrayList<>();
        for (StreamInfo info : infos()) {
            all.add(info);
            for (String region : info.namesakes()) {
                new MqttStorage(jetStream.in(region), account).info(info.name()).ifPresent(all::add);
            }
        }
        return all;
    }

    /** The counts of sessions and dropped messages, and the state of the {@code retained} stream; a missing node before first use. */
    public JsonNode counts() {
        JsonNode counts = askQueue("MQTT_STATUS", null);
        if (counts instanceof ObjectNode fields) {
            info(MqttStreams.RETAINED).ifPresent(info -> fields.set("retained", info.state()));
        }
        return counts;
    }

    /** A missing node without a queue. */
    public JsonNode askQueue(String verb, JsonNode request) {
        return info(MqttStreams.QUEUE)
                .map(_ -> jetStream.call(account, "STREAM." + verb + "." + MqttStreams.QUEUE, request))
                .orElse(MissingNode.getInstance());
    }

    /** Creates the queue if needed. A null size keeps the present one, and a default size follows the limits. */
    public JsonNode configureQueue(Long maxBytes, boolean isDefault, String discard) {
        JsonNode queue = info(MqttStreams.QUEUE)
                .map(StreamInfo::json)
                .orElseGet(() -> jetStream.ensure(
                        account,
                        "STREAM.CREATE." + MqttStreams.QUEUE,
                        JsonNodeFactory.instance.objectNode().put("name", MqttStreams.QUEUE)));
        ObjectNode config = queue.path("config").deepCopy();
        if (maxBytes != null) {
            config.put("max_bytes", maxBytes);
            MetadataFlag.remove(config, MqttStreams.DEFAULT_SIZE_KEY);
            if (isDefault) {
                config.withObjectProperty("metadata").put(MqttStreams.DEFAULT_SIZE_KEY, maxBytes.toString());
            }
        }
        return jetStream.ensure(account, "STREAM.UPDATE." + MqttStreams.QUEUE, config.put("discard", discard));
    }

    /** Deletes the streams, and the copies that regions made while they were cut off. */
    public void delete() {
        for (StreamInfo info : infos()) {
            String request = "STREAM.DELETE." + info.name();
            info.namesakes().forEach(region -> jetStream.in(region).delete(account, request));
            jetStream.of(info).delete(account, request);
        }
    }
}

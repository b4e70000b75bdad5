package io.penstock.controlplane.delivery.connector;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.Definition;
import io.penstock.connectorapi.SealRequest;
import io.penstock.controlplane.clients.broker.ConfigCodec;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorCreate;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The result of applying a request to a connector's settings. Pure.
 *
 * @param settings has the stored secrets that stay
 * @param entered the request's secrets, in plain text
 */
record Draft(Settings settings, Map<String, String> entered) {
    static final int MAX_SECRET_BYTES = 8_192;

    private static final String PASSWORD = "password";
    private static final String TLS_KEY = "tls_key";
    private static final String AUTHORIZATION = "authorization";
    private static final String URL = "url";
    private static final String SECOND_SIGNING_SECRET = "second_signing_secret";

    /**
     * Validates a creation or a merge patch.
     *
     * @param before null for a new connector
     * @param request its fields have the right JSON types
     */
    static Draft of(Settings before, ObjectNode request) {
        ObjectNode given = request.deepCopy();
        HostList.KAFKA.expand(given);
        HostList.RABBITMQ.expand(given);
        if (given.path("webhook").hasNonNull(URL)) {
            given.withObjectProperty("secrets").set(URL, given.at("/webhook/url"));
        }
        ObjectNode merged = ConfigCodec.merge(before == null ? given.objectNode() : asForm(before), given);
        if (merged.has("webhook")) {
            HostList.imply(
                    merged,
                    "tls",
                    "enabled",
                    merged.booleanNode(
                            Definitions.url(merged.at("/webhook/url").asText()).tls()));
        }
        ConnectorCreate form = ConnectorJson.MAPPER.convertValue(merged, ConnectorCreate.class);
        String name = Names.display(Objects.requireNonNullElse(form.name(), ""));
        Definition definition = Definitions.of(form);
        if (before != null
                && definition.kafka() != null
                && !definition
                        .kafka()
                        .topic()
                        .equals(before.definition().kafka().topic())) {
            throw ProblemException.invalidField(
                    ErrorCode.IMMUTABLE_FIELD,
                    "kafka.topic",
                    "immutable",
                    "it cannot be changed; create another connector");
        }
        Map<String, String> entered = entered(definition, given.path("secrets"));
        Map<String, String> kept = before == null ? Map.of() : kept(before, definition, given.path("secrets"));
        for (String secret : used(definition)) {
            Fields.check(
                    secret.equals(AUTHORIZATION)
                            || secret.equals(SECOND_SIGNING_SECRET)
                            || entered.containsKey(secret)
                            || kept.containsKey(secret)
                            || (before == null && secret.equals(SealRequest.SIGNING_SECRET)),
                    "secrets." + secret,
                    "it is required");
        }
        return new Draft(
                new Settings(name, Objects.requireNonNullElse(form.paused(), false), definition, kept), entered);
    }

    /** The settings for a dry run, in which nothing is sealed. */
    Settings unsealed() {
        return settings.with(entered.keySet().stream().collect(Collectors.toMap(name -> name, _ -> "")));
    }

    private static ObjectNode asForm(Settings settings) {
        ObjectNode form = ConfigCodec.merge(
                JsonNodeFactory.instance.objectNode(), ConnectorJson.MAPPER.valueToTree(settings.definition()));
        if (form.get("webhook") instanceof ObjectNode webhook) {
            webhook.set(URL, webhook.remove("origin"));
            form.withObjectProperty("tls").remove("enabled");
        }
        return form.put("name", settings.name()).put("paused", settings.paused());
    }

    /** The secrets that a connector with this definition can use. */
    private static List<String> used(Definition definition) {
        List<String> used = new ArrayList<>();
        if (definition.webhook() != null) {
            used.addAll(List.of(URL, AUTHORIZATION, SealRequest.SIGNING_SECRET, SECOND_SIGNING_SECRET));
        } else if ((definition.kafka() != null
                        ? definition.kafka().username()
                        : definition.rabbitmq().username())
                != null) {
            used.add(PASSWORD);
        }
        if (definition.tls().certificate() != null) {
            used.add(TLS_KEY);
        }
        return used;
    }

    private static Map<String, String> kept(Settings before, Definition definition, JsonNode given) {
        Map<String, String> kept = new TreeMap<>(before.secrets());
        kept.keySet().retainAll(used(definition));
        kept.keySet().removeIf(given::has);
        if (!definition.destination().equals(before.definition().destination())) {
            kept.keySet()
                    .forEach(secret -> Fields.check(
                            secret.equals(SealRequest.SIGNING_SECRET),
                            secret.equals(URL) ? "webhook.url" : "secrets." + secret,
                            "enter it again, because the destination or its TLS settings changed"));
        }
        return kept;
    }

    private static Map<String, String> entered(Definition definition, JsonNode given) {
        Map<String, String> entered = new TreeMap<>();
        given.forEachEntry((secret, value) -> {
            if (Fields.stripped(value.asText("")) != null) {
                Fields.check(
                        used(definition).contains(secret),
                        "secrets." + secret,
                        switch (secret) {
                            case PASSWORD -> "it needs a Kafka or RabbitMQ username";
                            case TLS_KEY -> "it needs tls.certificate";
                            default -> "only webhooks have it";
                        });
                entered.put(secret, cleaned(secret, value.asText()));
            }
        });
        return entered;
    }

    private static String cleaned(String secret, String given) {
        String field = "secrets." + secret;
        if (secret.equals(TLS_KEY)) {
            return PemText.privateKey(field, given);
        }
        if (secret.equals(PASSWORD)) {
            // Spaces may belong to a password. A byte order mark and a last line break come from its file.
            return Fields.line(field, given.replaceAll("\\A\\x{FEFF}|\\r?\\n\\z", ""), MAX_SECRET_BYTES);
        }
        String text = Fields.required(field, given, MAX_SECRET_BYTES).replaceFirst("(?i)^authorization: *", "");
        Fields.check(text.matches("[ -~]+"), field, "only ASCII characters");
        Fields.check(
                !secret.endsWith(SealRequest.SIGNING_SECRET) || isSigningSecret(text),
                field,
                "whsec_ followed by 24 to 64 bytes in base64");
        return text;
    }

    private static boolean isSigningSecret(String text) {
        try {
            return text.matches("whsec_[^=]{32,86}={0,2}")
                    && Base64.getDecoder().decode(text.substring("whsec_".length())).length > 0;
        } catch (IllegalArgumentException notBase64) {
            return false;
        }
    }

    @Override
    public String toString() {
        return "Draft[" + settings.name() + "]";
    }
}

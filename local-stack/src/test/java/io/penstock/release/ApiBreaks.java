package io.penstock.release;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the differences between two OpenAPI documents that would break a client of the older one. */
final class ApiBreaks {
    private static final Set<String> METHODS = Set.of("get", "put", "post", "patch", "delete", "head");

    /** A request may accept more than before; a response may promise more than before. */
    private enum Direction {
        REQUEST,
        RESPONSE
    }

    private final JsonNode oldDocument;
    private final JsonNode newDocument;
    private final Set<String> breaks = new TreeSet<>();
    private final Set<String> compared = new HashSet<>();

    private ApiBreaks(JsonNode oldDocument, JsonNode newDocument) {
        this.oldDocument = oldDocument;
        this.newDocument = newDocument;
    }

    static Set<String> between(JsonNode oldDocument, JsonNode newDocument) {
        ApiBreaks found = new ApiBreaks(oldDocument, newDocument);
        for (Map.Entry<String, JsonNode> path : oldDocument.path("paths").properties()) {
            for (String method : METHODS) {
                if (path.getValue().has(method)) {
                    found.operation(
                            path.getKey(),
                            method,
                            path.getValue(),
                            newDocument.path("paths").path(path.getKey()));
                }
            }
        }
        return found.breaks;
    }

    private void operation(String path, String method, JsonNode oldItem, JsonNode newItem) {
        String at = method + " " + path;
        if (!newItem.has(method)) {
            breaks.add(at + ": removed");
            return;
        }
        parameters(at, parametersOf(oldDocument, oldItem, method), parametersOf(newDocument, newItem, method));
        JsonNode oldBody = resolve(oldDocument, oldItem.path(method).path("requestBody"));
        JsonNode newBody = resolve(newDocument, newItem.path(method).path("requestBody"));
        if (isRequired(newBody) && !isRequired(oldBody)) {
            breaks.add(at + " body: newly required");
        }
        content(at + " body", oldBody, newBody, Direction.REQUEST);
        for (Map.Entry<String, JsonNode> status :
                oldItem.path(method).path("responses").properties()) {
            JsonNode answer = newItem.path(method).path("responses").path(status.getKey());
            if (!answer.isMissingNode()) {
                content(
                        at + " " + status.getKey(),
                        resolve(oldDocument, status.getValue()),
                        resolve(newDocument, answer),
                        Direction.RESPONSE);
            } else {
                breaks.add(at + " " + status.getKey() + ": removed");
            }
        }
    }

    private static Map<String, JsonNode> parametersOf(JsonNode document, JsonNode item, String method) {
        return Stream.of(item, item.path(method))
                .flatMap(owner -> owner.path("parameters").valueStream())
                .map(parameter -> resolve(document, parameter))
                .collect(Collectors.toMap(
                        parameter -> parameter.path("in").asText() + " "
                                + parameter.path("name").asText(),
                        parameter -> parameter,
                        (_, own) -> own));
    }

    private void parameters(String at, Map<String, JsonNode> old, Map<String, JsonNode> now) {
        old.forEach((name, parameter) -> {
            if (now.containsKey(name)) {
                schema(at + " " + name, parameter.path("schema"), now.get(name).path("schema"), Direction.REQUEST);
            } else {
                breaks.add(at + " " + name + ": removed");
            }
        });
        now.forEach((name, parameter) -> {
            if (isRequired(parameter) && !(old.containsKey(name) && isRequired(old.get(name)))) {
                breaks.add(at + " " + name + ": newly required");
            }
        });
    }

    private void content(String at, JsonNode old, JsonNode now, Direction direction) {
        for (Map.Entry<String, JsonNode> media : old.path("content").properties()) {
            JsonNode kept = now.path("content").path(media.getKey());
            if (kept.isMissingNode()) {
                breaks.add(at + " " + media.getKey() + ": removed");
            } else {
                schema(at, media.getValue().path("schema"), kept.path("schema"), direction);
            }
        }
    }

    private void schema(String place, JsonNode old, JsonNode now, Direction direction) {
        String reference = old.path("$ref").asText();
        // A named schema is compared once and reported under its name; this also ends recursive schemas.
        if (old.isMissingNode() || (!reference.isEmpty() && !compared.add(reference + direction + now))) {
            return;
        }
        String at = reference.isEmpty() ? place : reference.substring(reference.lastIndexOf('/') + 1);
        List<JsonNode> oldForms = forms(oldDocument, old);
        List<JsonNode> newForms = forms(newDocument, now);
        Set<String> oldTypes = texts(oldForms, "type");
        Set<String> newTypes = texts(newForms, "type");
        Set<String> sent = direction == Direction.REQUEST ? oldTypes : newTypes;
        Set<String> accepted = direction == Direction.REQUEST ? newTypes : oldTypes;
        if (!accepted.isEmpty() && (sent.isEmpty() || !accepted.containsAll(sent))) {
            breaks.add(at + ": type " + oldTypes + " became " + newTypes);
        }
        Set<String> oldValues = texts(oldForms, "enum");
        Set<String> newValues = texts(newForms, "enum");
        if (!newValues.isEmpty() && !newValues.containsAll(oldValues)) {
            oldValues.removeAll(newValues);
            breaks.add(at + ": values " + oldValues + " removed");
        } else if (direction == Direction.REQUEST && oldValues.isEmpty() && !newValues.isEmpty()) {
            breaks.add(at + ": newly limited to " + newValues);
        }
        required(at, texts(oldForms, "required"), texts(newForms, "required"), direction);
        members(at, oldForms, newForms, direction);
    }

    private void required(String at, Set<String> old, Set<String> now, Direction direction) {
        if (direction == Direction.REQUEST) {
            now.stream()
                    .filter(name -> !old.contains(name))
                    .forEach(name -> breaks.add(at + "." + name + ": newly required"));
        } else {
            old.stream()
                    .filter(name -> !now.contains(name))
                    .forEach(name -> breaks.add(at + "." + name + ": no longer always there"));
        }
    }

    private void members(String at, List<JsonNode> oldForms, List<JsonNode> newForms, Direction direction) {
        for (JsonNode form : oldForms) {
            for (Map.Entry<String, JsonNode> field : form.path("properties").properties()) {
                member(
                        at + "." + field.getKey(),
                        field.getValue(),
                        newForms,
                        "/properties/" + field.getKey(),
                        direction);
            }
            for (String part : List.of("items", "additionalProperties")) {
                if (form.path(part).isObject()) {
                    member(at + "[]", form.path(part), newForms, "/" + part, direction);
                }
            }
        }
    }

    /** Where several alternatives have the member, the one that is written the same counts, or else the first. */
    private void member(String at, JsonNode old, List<JsonNode> newForms, String pointer, Direction direction) {
        List<JsonNode> found = newForms.stream()
                .map(form -> form.at(pointer))
                .filter(JsonNode::isObject)
                .toList();
        if (found.isEmpty()) {
            breaks.add(at + ": removed");
        } else {
            schema(at, old, found.contains(old) ? old : found.getFirst(), direction);
        }
    }

    /** A schema with all its alternatives and parts, references resolved. */
    private static List<JsonNode> forms(JsonNode document, JsonNode schema) {
        JsonNode resolved = resolve(document, schema);
        List<JsonNode> forms = new ArrayList<>(List.of(resolved));
        for (String keyword : List.of("oneOf", "anyOf", "allOf")) {
            resolved.path(keyword).forEach(part -> forms.addAll(forms(document, part)));
        }
        return forms;
    }

    private static Set<String> texts(List<JsonNode> forms, String keyword) {
        return forms.stream()
                .map(form -> form.path(keyword))
                .flatMap(value -> value.isTextual() ? Stream.of(value) : value.valueStream())
                .map(JsonNode::asText)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean isRequired(JsonNode node) {
        return node.path("required").asBoolean();
    }

    private static JsonNode resolve(JsonNode document, JsonNode node) {
        return node.has("$ref")
                ? resolve(document, document.at(node.get("$ref").asText().substring(1)))
                : node;
    }
}

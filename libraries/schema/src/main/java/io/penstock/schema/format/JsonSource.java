package io.penstock.schema.format;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.schema.SchemaException;
import java.io.IOException;
import java.io.UncheckedIOException;

/** A schema written in JSON, with its text for finding the line of a mistake. Comments are allowed. */
public record JsonSource(String text, JsonNode root) {
    /** Heap for a node of the tree, in steps, for each step of reading. */
    private static final int TREE_STEPS = 3;

    public static JsonSource read(String text, Budget budget) {
        try (JsonParser parser = parser(text)) {
            try {
                Budget reading = new Budget(Budget.MAX_COMPILE_STEPS);
                JsonNode root = JsonTrees.read(parser, reading);
                budget.spend(reading.used() * TREE_STEPS);
                budget.spendBytes(2L * text.length());
                return new JsonSource(text, root);
            } catch (Mismatch e) {
                throw SchemaException.invalid(parser.currentLocation().getLineNr(), e.path() + ": " + e.getMessage());
            }
        } catch (JsonProcessingException e) {
            String reason = e.getOriginalMessage().replaceAll("Source: [^;]*; ", "");
            throw SchemaException.invalid(e.getLocation().getLineNr(), "not JSON: " + reason);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JsonParser parser(String text) throws IOException {
        return JsonTrees.SCHEMAS.createParser(text).enable(JsonParser.Feature.ALLOW_COMMENTS);
    }

    /** Finds the node by identity. Booleans and null are shared instances, so pass their parent instead. */
    public SchemaException mistake(JsonNode at, String reason) {
        try (JsonParser parser = parser(text)) {
            return SchemaException.invalid(line(parser, root, at), reason);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int line(JsonParser parser, JsonNode node, JsonNode wanted) throws IOException {
        parser.nextValue();
        if (node == wanted) {
            return parser.currentTokenLocation().getLineNr();
        }
        for (JsonNode child : node) {
            int line = line(parser, child, wanted);
            if (line > 0) {
                return line;
            }
        }
        if (node.isContainerNode()) {
            parser.nextToken();
        }
        return 0;
    }
}

package io.penstock.billing.catalog;

import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;

/**
 * A value of the catalogue file with its name and line. Scalars stay text, so that YAML's own typing cannot turn the
 * country NO into false or a price into a binary fraction.
 */
record YamlValue(String file, String name, int line, Node node) {
    private static final Pattern INDENTING_TAB = Pattern.compile("^ *\\t[ \\t]*[^\\s#]", Pattern.MULTILINE);
    private static final Pattern STARTS_WITH_DIGIT = Pattern.compile("\\d.*");

    static YamlValue parse(String file, byte[] content) {
        String text = decode(file, content);
        Matcher tab = INDENTING_TAB.matcher(text);
        if (tab.find()) {
            throw new CatalogException(file, lineAt(text, tab.start()), "this line is indented with a tab; use spaces");
        }
        try {
            Node root = new Yaml(new LoaderOptions()).compose(new StringReader(text));
            if (root == null) {
                throw new CatalogException(file, 1, "the file is empty");
            }
            return new YamlValue(file, "the catalogue", root.getStartMark().getLine() + 1, root);
        } catch (MarkedYAMLException e) {
            throw syntaxMistake(file, e);
        } catch (ReaderException e) {
            int line = lineAt(text, Math.max(0, text.indexOf(e.getCodePoint())));
            throw new CatalogException(file, line, "the character U+%04X is not allowed".formatted(e.getCodePoint()));
        } catch (YAMLException e) {
            throw new CatalogException(file, 1, "this is not valid YAML: " + e.getMessage());
        }
    }

    private static CatalogException syntaxMistake(String file, MarkedYAMLException e) {
        Mark mark = e.getProblemMark() != null ? e.getProblemMark() : e.getContextMark();
        String context = e.getContext() == null || e.getContextMark() == null
                ? ""
                : " (" + e.getContext() + " that starts in line "
                        + (e.getContextMark().getLine() + 1) + ")";
        return new CatalogException(
                file, mark == null ? 1 : mark.getLine() + 1, "this is not valid YAML: " + e.getProblem() + context);
    }

    private static String decode(String file, byte[] content) {
        CharBuffer chars = CharBuffer.allocate(content.length);
        boolean failed = StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(content), chars, true)
                .isError();
        String text = chars.flip().toString();
        if (failed) {
            throw new CatalogException(file, lineAt(text, text.length()), "this is not UTF-8; save the file as UTF-8");
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    private static int lineAt(String text, int index) {
        return 1 + (int) text.chars().limit(index).filter(c -> c == '\n').count();
    }

    CatalogException mistake(String problem) {
        return new CatalogException(file, line, problem);
    }

    private boolean isEmpty() {
        return node instanceof ScalarNode && Tag.NULL.equals(node.getTag());
    }

    boolean is(String word) {
        return node instanceof ScalarNode scalar && scalar.getValue().strip().equalsIgnoreCase(word);
    }

    String text() {
        if (!(node instanceof ScalarNode scalar)) {
            throw mistake(name + " must be a single value, not a list or a mapping");
        }
        if (isEmpty() || scalar.getValue().isBlank()) {
            throw mistake(name + " has no value");
        }
        return scalar.getValue().strip();
    }

    List<YamlValue> items() {
        if (!(node instanceof SequenceNode sequence) || sequence.getValue().isEmpty()) {
            throw mistake(name + " must be a list with at least one entry");
        }
        List<YamlValue> items = new ArrayList<>();
        for (Node item : sequence.getValue()) {
            items.add(new YamlValue(
                    file, "an entry of " + name, item.getStartMark().getLine() + 1, item));
        }
        return items;
    }

    /** The entries of a mapping, in the file's order. A key without a value is an empty mapping. */
    Map<String, YamlValue> entries() {
        Map<String, YamlValue> entries = new LinkedHashMap<>();
        if (isEmpty()) {
            return entries;
        }
        if (!(node instanceof MappingNode mapping)) {
            throw mistake(name + " must be a mapping of keys to values");
        }
        for (NodeTuple tuple : mapping.getValue()) {
            int keyLine = tuple.getKeyNode().getStartMark().getLine() + 1;
            String key = new YamlValue(file, "a key", keyLine, tuple.getKeyNode()).text();
            YamlValue value = new YamlValue(file, key, keyLine, tuple.getValueNode());
            // Inside braces YAML reads `USD: 0,09` as `USD: 0` and a key `09` without a value.
            if (value.isEmpty() && STARTS_WITH_DIGIT.matcher(key).matches()) {
                throw value.mistake("the comma before `" + key + "` ends the value inside { }; write numbers with a"
                        + " decimal point and without separators");
            }
            YamlValue earlier = entries.put(key, value);
            if (earlier != null) {
                throw value.mistake("duplicate key `" + key + "`; it is already in line " + earlier.line);
            }
        }
        return entries;
    }

    /** Refuses every key but these. */
    YamlValue allowing(List<String> keys) {
        entries().forEach((key, value) -> {
            if (!keys.contains(key)) {
                throw value.mistake(
                        "unknown key `" + key + "` in " + name + "; known keys: " + String.join(", ", keys));
            }
        });
        return this;
    }

    YamlValue allowing(String... keys) {
        return allowing(Arrays.asList(keys));
    }

    Optional<YamlValue> optional(String key) {
        return Optional.ofNullable(entries().get(key));
    }

    YamlValue required(String key) {
        return optional(key).orElseThrow(() -> mistake(name + " lacks `" + key + "`"));
    }

    /** The value at a dotted path (list entries count from 1), or the last value on the way that exists. */
    YamlValue nearest(String path) {
        YamlValue at = this;
        for (String step : path.split("\\.")) {
            Optional<YamlValue> next = Optional.empty();
            if (at.node instanceof MappingNode) {
                next = at.optional(step);
            } else if (at.node instanceof SequenceNode) {
                next = at.items().stream().skip(Long.parseLong(step) - 1).findFirst();
            }
            if (next.isEmpty()) {
                break;
            }
            at = next.get();
        }
        return at;
    }
}

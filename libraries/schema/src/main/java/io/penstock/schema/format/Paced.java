package io.penstock.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.CharArrayReader;
import java.io.IOException;
import java.io.Reader;
import java.nio.CharBuffer;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Views of a payload's large parts that let a check pause inside the libraries' loops over them. */
final class Paced {
    private static final int MAX_UNPACED_SIZE = 1_000;

    private Paced() {}

    static Reader text(CharBuffer text, Budget budget) {
        return new CharArrayReader(text.array(), 0, text.length()) {
            @Override
            public int read(char[] target, int offset, int length) throws IOException {
                budget.pace(length / Budget.STEP_BYTES);
                return super.read(target, offset, length);
            }
        };
    }

    static List<JsonNode> items(List<JsonNode> items, Budget budget) {
        if (items.size() <= MAX_UNPACED_SIZE || !budget.pauses()) {
            return items;
        }
        return new AbstractList<>() {
            @Override
            public JsonNode get(int index) {
                JsonNode item = items.get(index);
                budget.pace(1);
                return item;
            }

            @Override
            public int size() {
                return items.size();
            }
        };
    }

    static Map<String, JsonNode> members(Map<String, JsonNode> members, Budget budget) {
        return members.size() <= MAX_UNPACED_SIZE || !budget.pauses() ? members : new Members(members, budget);
    }

    private static final class Members extends AbstractMap<String, JsonNode> {
        private final Map<String, JsonNode> members;
        private final Budget budget;

        Members(Map<String, JsonNode> members, Budget budget) {
            this.members = members;
            this.budget = budget;
        }

        @Override
        public JsonNode get(Object name) {
            return members.get(name);
        }

        @Override
        public boolean containsKey(Object name) {
            return members.containsKey(name);
        }

        @Override
        public Set<Map.Entry<String, JsonNode>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public Iterator<Map.Entry<String, JsonNode>> iterator() {
                    return paced(members.entrySet().iterator());
                }

                @Override
                public int size() {
                    return members.size();
                }
            };
        }

        private <T> Iterator<T> paced(Iterator<T> all) {
            return new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return all.hasNext();
                }

                @Override
                public T next() {
                    budget.pace(1);
                    return all.next();
                }
            };
        }
    }
}

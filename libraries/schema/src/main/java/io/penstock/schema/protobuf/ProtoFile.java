package io.penstock.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.Input;
import io.penstock.schema.format.Mismatch;
import io.penstock.schema.format.PayloadType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The message types of a linked Protobuf file. Thread-safe. */
public final class ProtoFile {
    private final FileDescriptor file;
    private final Map<Descriptor, MessageType> types = new HashMap<>();
    private final Map<String, MessageType> declared = new HashMap<>();

    public ProtoFile(FileDescriptor file, Budget budget) {
        this.file = file;
        Deque<Descriptor> pending = new ArrayDeque<>(messages(file));
        while (!pending.isEmpty()) {
            Descriptor message = pending.remove();
            if (!types.containsKey(message)) {
                budget.spend(4 + 2L * message.getFields().size());
                types.put(message, new MessageType(message));
                message.getFields().stream()
                        .filter(field -> field.getType() == FieldDescriptor.Type.MESSAGE)
                        .forEach(field -> pending.add(field.getMessageType()));
            }
        }
        types.values().forEach(type -> type.link(types));
        messages(file).forEach(message -> declared.put(message.getFullName(), types.get(message)));
    }

    /** Returns the file's messages, including nested ones. */
    public static List<Descriptor> messages(FileDescriptor file) {
        List<Descriptor> all = new ArrayList<>(file.getMessageTypes());
        for (int i = 0; i < all.size(); i++) {
            all.addAll(all.get(i).getNestedTypes());
        }
        return all;
    }

    /** Finds a message by its name, with or without the package. Null means the first message. */
    public PayloadType named(String name) {
        if (name == null) {
            return types.get(at(file.getMessageTypes(), 0));
        }
        MessageType type = declared.get(name.startsWith(".") ? name.substring(1) : name);
        if (type == null) {
            type = declared.get(file.getPackage() + "." + name);
        }
        if (type == null) {
            throw new Mismatch("the schema has no message '" + name + "'");
        }
        return type;
    }

    /** Reads the message indexes of Confluent's framing. An empty list means the first message. */
    public PayloadType indexed(Input in) {
        long count = in.readZigZag();
        if (count < 0) {
            throw new Mismatch("the message indexes after the schema id are malformed");
        }
        Descriptor message = at(file.getMessageTypes(), count == 0 ? 0 : in.readZigZag());
        for (long i = 1; i < count; i++) {
            message = at(message.getNestedTypes(), in.readZigZag());
        }
        return types.get(message);
    }

    private static Descriptor at(List<Descriptor> messages, long index) {
        if (index < 0 || index >= messages.size()) {
            throw new Mismatch("the schema has no message at that index");
        }
        return messages.get((int) index);
    }
}

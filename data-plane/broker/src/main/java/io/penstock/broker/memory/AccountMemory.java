package io.penstock.broker.memory;

import java.util.List;

/** The shares of one account in the node's budgets. */
public record AccountMemory(MemoryShare output, MemoryShare input, MemoryShare subscriptions, MemoryShare plans) {

    /** Takes the shares out of their budgets' lists; what they still hold can be released afterwards. */
    public void close() {
        List.of(output, input, subscriptions, plans).forEach(MemoryShare::close);
    }
}

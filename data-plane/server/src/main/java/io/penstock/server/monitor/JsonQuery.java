package io.penstock.server.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.function.Predicate;

/** The body of a request on the system account. */
final class JsonQuery implements Query {
    private final ObjectNode options;
    /** Account that the question is confined to, or null. */
    private final String account;

    JsonQuery(ObjectNode options, String account) {
        this.options = options;
        this.account = account;
    }

    private JsonNode option(String field, Predicate<JsonNode> fits, String wanted) throws PageException {
        JsonNode value = options.path(field);
        if (!value.isMissingNode() && !value.isNull() && !fits.test(value)) {
            throw new PageException(400, "option \"" + field + "\" must be " + wanted);
        }
        return value;
    }

    @Override
    public boolean flag(String name, String field) throws PageException {
        return option(field, JsonNode::isBoolean, "true or false").asBoolean();
    }

    @Override
    public long whole(String name, String field, long otherwise) throws PageException {
        return option(field, JsonNode::isIntegralNumber, "a whole number").asLong(otherwise);
    }

    @Override
    public String text(String name, String field) throws PageException {
        if (account != null && (field.equals("account") || field.equals("acc"))) {
            return account;
        }
        return option(field, JsonNode::isTextual, "a string").asText("");
    }

    @Override
    public Subscriptions subscriptions() throws PageException {
        if (flag("", "subscriptions_detail")) {
            return Subscriptions.DETAIL;
        }
        return flag("", "subscriptions") ? Subscriptions.SUBJECTS : Subscriptions.COUNT;
    }

    @Override
    public State state() throws PageException {
        return switch ((int) whole("", "state", 0)) {
            case 0 -> State.OPEN;
            case 1 -> State.CLOSED;
            case 2 -> State.ALL;
            default -> throw new PageException(400, "Error decoding state for " + options.path("state"));
        };
    }
}

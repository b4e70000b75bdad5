package io.penstock.chaos.check;

import java.util.List;
import java.util.Map;

/**
 * What the clients of an account published to one stream. No value is sent twice but under its message id.
 *
 * @param sent every value, with its subject
 * @param acked in the order in which each publisher sent them
 */
public record Publishes(String account, Map<String, String> sent, List<Acked> acked) {}

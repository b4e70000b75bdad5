package io.penstock.jetstream.quota;

import java.util.Map;

/**
 * What an account uses of one limit, as all nodes have just told.
 *
 * @param used by all streams
 * @param unused what other nodes have set aside, ask for, or hold for changes under way. A change that ends during
 *     the count is also in {@code used}, so a request that lacks only this room counts again
 * @param streams bytes or consumers of one replica, by the stream's name
 */
public record Count(long used, long unused, Map<String, Long> streams) {}

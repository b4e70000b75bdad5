package io.penstock.jetstream.quota;

import java.util.Map;

/**
 * What an account uses of one limit, as all nodes have just told.
 *
 * @param used by all streams, and held on other nodes for changes under way
 * @param unused what other nodes have set aside or are asking for
 * @param streams bytes or consumers of one replica, by the stream's name
 */
public record Count(long used, long unused, Map<String, Long> streams) {}

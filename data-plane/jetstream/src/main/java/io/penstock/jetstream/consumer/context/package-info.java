/** What every part of an active consumer works with: its stream, its share of a turn, and the log for its progress. */
package io.penstock.jetstream.consumer.context;

package io.penstock.jetstream.consumer.context;

import io.penstock.jetstream.group.GroupContext;

/** What the consumers of one group share on its leader. */
public record ConsumerGroup(
        GroupContext context, Dispatcher dispatcher, ProgressLog progress, ColdReads coldReads, LinkWindows links) {
    public ConsumerGroup(GroupContext context) {
        this(
                context,
                new Dispatcher(context.loop(), context.log(), context.loopContext()::soon),
                new ProgressLog(context.loop(), context.loopContext()::soon),
                new ColdReads(context.loopContext()),
                new LinkWindows(context.loop()));
    }
}

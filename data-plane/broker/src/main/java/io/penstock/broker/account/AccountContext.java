package io.penstock.broker.account;

import io.penstock.broker.Account;
import io.penstock.broker.context.EventListeners;
import io.penstock.broker.context.NodeState;
import io.penstock.broker.routing.Routers;
import java.util.function.Supplier;

/**
 * What the accounts of one broker share.
 *
 * @param system the current system account
 */
record AccountContext(
        NodeState node,
        EventListeners events,
        Routers routers,
        JetStreamListeners jetStream,
        Supplier<Account> system) {}

package io.penstock.broker.http;

import io.netty.buffer.ByteBuf;

/** What follows a message in a {@link Call}. */
sealed interface Step permits Step.Wait, Step.Send, Step.Answer, Problem {
    Step WAIT = new Wait();

    record Wait() implements Step {}

    /** The call goes on with these operations. */
    record Send(ByteBuf operations) implements Step {}

    /** The call has succeeded. */
    record Answer(ByteBuf json) implements Step {}
}

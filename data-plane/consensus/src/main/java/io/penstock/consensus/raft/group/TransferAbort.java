package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Objects;

/**
 * Ends the engine's attempt to hand leadership on. By itself it takes entries again only when an election time-out has
 * passed, and it has no other way to be told than the one its timer uses.
 */
final class TransferAbort {
    private static final MethodHandle TIMER = find("handleTransferTimeout");

    private TransferAbort() {}

    /** Fails when this version of SOFAJRaft lacks the method; called when a node starts. */
    static void verify() {
        Objects.requireNonNull(TIMER);
    }

    static MethodHandle find(String method) {
        try {
            return MethodHandles.privateLookupIn(NodeImpl.class, MethodHandles.lookup())
                    .findVirtual(NodeImpl.class, method, MethodType.methodType(void.class, long.class, PeerId.class));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "this version of SOFAJRaft is not supported: it lacks NodeImpl." + method + "(long, PeerId)", e);
        }
    }

    /** The engine leads on, if it still hands on in this term. Waits for the engine's lock. */
    static void now(NodeImpl engine, long term, PeerId target) {
        try {
            TIMER.invokeExact(engine, term, target);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}

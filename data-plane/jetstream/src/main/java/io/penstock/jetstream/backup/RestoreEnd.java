package io.penstock.jetstream.backup;

import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.protocol.jetstream.JsException;

/**
 * The last step of a restore, while nobody else may take the stream's name: one more check, then the record that makes
 * the stream whole. Called on the control loop, where the outcome arrives too.
 *
 * @param free lets others have the name; runs when it came to nothing
 * @param whole goes on from the stream that is there, still holding the name
 */
public record RestoreEnd(RestoreTarget target, RestoreTarget.Outcome outcome, Runnable free, Runnable whole) {
    public void take(LoopContext control, RestoreTarget.Restored restored) {
        try {
            target.check(restored.bytes());
        } catch (JsException e) {
            free.run();
            outcome.refused(e.error());
            return;
        }
        Waiter waiter = new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                control.loop().execute(() -> ended(result));
            }

            @Override
            public void unknown(Throwable cause) {
                control.loop().execute(() -> {
                    free.run();
                    outcome.unknown(cause);
                });
            }
        };
        GroupContext group = restored.group();
        group.loop()
                .execute(() ->
                        group.propose(RecordType.IMPORT_PART, restored.stream().id(), restored.end(), waiter));
    }

    private void ended(ApplyResult result) {
        if (result instanceof ApplyResult.Refused refused) {
            free.run();
            outcome.refused(refused.error());
        } else {
            whole.run();
        }
    }
}

package io.penstock.controlplane.clients.command;

import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Shown;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jboss.resteasy.reactive.RestResponse;

/**
 * One REST change, with a plan for a dry run and the work that applies it. {@link Commands} creates it, and the method
 * that names its answer runs one of the two.
 */
public final class Change<T> {
    /**
     * One run of a change's work.
     *
     * @param earlier when an earlier call with this idempotency key began, if that left no answer
     * @param beforeCommit gets the result inside the transaction, if a transaction is the last step
     * @param begun whether other steps of the change have run already
     */
    record Attempt<T>(Optional<Instant> earlier, Consumer<T> beforeCommit, boolean begun) {
        Attempt<T> afterFirstStep() {
            return new Attempt<>(earlier, beforeCommit, true);
        }

        Attempt<T> beforeLastStep() {
            return new Attempt<>(earlier, _ -> {}, begun);
        }
    }

    /** What an operation does with an Idempotency-Key. */
    enum Key {
        IGNORED,
        OPTIONAL,
        REQUIRED
    }

    private final Commands commands;
    Function<Attempt<T>, Outcome<T>> work;
    Supplier<?> plan;
    Key key = Key.IGNORED;
    byte[] body;

    Change(Commands commands, Function<Attempt<T>, Outcome<T>> work) {
        this.commands = commands;
        this.work = work;
    }

    /** Sets the answer to a dry run. The plan changes nothing; an {@link Outcome} is shown as a {@link DryRun}. */
    public Change<T> plan(Supplier<?> dryRun) {
        plan = dryRun;
        return this;
    }

    /** Applies the change at most once for the request's Idempotency-Key, if it has one. */
    public Change<T> once(Body<?> sent) {
        return once(sent.bytes());
    }

    public Change<T> once(byte[] sent) {
        key = Key.OPTIONAL;
        body = sent;
        return this;
    }

    /** As {@link #once}, for an answer with a secret: the key is required. */
    public Change<T> onceRequired(Body<?> sent) {
        once(sent).key = Key.REQUIRED;
        return this;
    }

    /** Audits a change in the broker after its answer, also a refusal. A database change uses {@link Outcome#audited}. */
    public Change<T> audited(String account, String action, String resource, Map<String, ?> details) {
        Function<Attempt<T>, Outcome<T>> inner = work;
        work = attempt ->
                commands.audited(account, action, resource, details, () -> inner.apply(attempt.beforeLastStep()));
        return this;
    }

    /** Adds a step after the work. A call whose step fails has no stored answer, so its repeat runs both again. */
    public Change<T> then(Consumer<Outcome<T>> step) {
        Function<Attempt<T>, Outcome<T>> inner = work;
        work = attempt -> {
            Outcome<T> outcome = inner.apply(attempt.beforeLastStep());
            step.accept(outcome);
            return outcome;
        };
        return this;
    }

    /** As {@link #then}, but the transaction still stores the answer, so a repeat never runs the step again. */
    public Change<T> afterCommit(Consumer<T> step) {
        Function<Attempt<T>, Outcome<T>> inner = work;
        work = attempt -> {
            Outcome<T> outcome = inner.apply(attempt);
            step.accept(outcome.after());
            return outcome;
        };
        return this;
    }

    public RestResponse<T> ok() {
        return answer(result -> Answer.of(200, result));
    }

    /** Answers 201 for a {@link Shown} result whose address is {@code path} and its id. */
    public RestResponse<T> created(String path) {
        return created(result -> path + ((Shown) result).id());
    }

    public RestResponse<T> created(Function<T, String> address) {
        return answer(result -> Answer.of(201, result).at(address.apply(result)));
    }

    public RestResponse<Object> noContent() {
        return answer(_ -> Answer.of(204, null));
    }

    /** Runs the change, or its plan in a dry run. */
    public <R> RestResponse<R> answer(Function<T, Answer<R>> answer) {
        return commands.run(this, answer);
    }
}

package io.penstock.jetstream.region;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.api.catalog.InFlight;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.HostedAccount;

/** A request of the API while it waits for other regions. A step that throws ends it with an error. Owned by the control loop. */
final class PendingCall {
    private final ApiCall call;
    private final String type;
    private final InFlight inFlight;
    private final long began;

    /** Null while it claims nothing. */
    private Announcer.Claim claim;

    private boolean ended;

    /** @param type of the response */
    PendingCall(ApiCall call, String type, InFlight inFlight) {
        this.call = call;
        this.type = type;
        this.inFlight = inFlight;
        this.began = loop().steady();
        inFlight.begin(call.account());
    }

    ApiCall call() {
        return call;
    }

    HostedAccount account() {
        return call.account();
    }

    String type() {
        return type;
    }

    long waitedNanos() {
        return loop().steady() - began;
    }

    private GroupLoop loop() {
        return call.account().host().loop();
    }

    void run(Runnable step) {
        try {
            if (call.account().client() == null) {
                end();
            } else if (!ended) {
                step.run();
            }
        } catch (RuntimeException e) {
            end();
            Responder.failed(call, type, e);
        }
    }

    /** The step as a callback. */
    Runnable then(Runnable step) {
        return () -> run(step);
    }

    void later(long nanos, Runnable step) {
        loop().schedule(nanos, then(step));
    }

    /** Replaces the claim, which ends with the request; null for none. */
    void hold(Announcer.Claim next) {
        if (claim != null) {
            claim.release();
        }
        claim = next;
    }

    boolean holdsClaim() {
        return claim != null;
    }

    void answer(ObjectNode fields) {
        end();
        Responder.ok(call, type, fields);
    }

    void answerHere() {
        answerHere(call);
    }

    /** Hands a request to this region's catalog. The claim lasts until that has the outcome. */
    void answerHere(ApiCall request) {
        Announcer.Claim held = claim;
        claim = null;
        end();
        Runnable release = null;
        if (held != null) {
            held.propose();
            release = () -> call.account().host().execute(held::release);
        }
        call.account().requests().answer(request.checked(release));
    }

    void end() {
        if (!ended) {
            ended = true;
            hold(null);
            inFlight.end(call.account());
        }
    }
}

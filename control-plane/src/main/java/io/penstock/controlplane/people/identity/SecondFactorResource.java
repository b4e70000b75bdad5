package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.people.secondfactor.SecondFactors;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Self;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.List;
import org.jboss.resteasy.reactive.RestResponse;

/** Sets up, checks and removes the caller's authenticator app. */
@Path("/v1/me/second-factor/actions")
@Tag("sign-in")
@Produces("application/json")
@RunOnVirtualThread
public class SecondFactorResource {
    private final Identities identities;
    private final SecondFactors factors;
    private final MemberAudit audit;

    /** A code of the app, or a recovery code. */
    @Schema(input = true)
    public record SecondFactorCode(
            @Doc("Six digits from the app, or a recovery code. Spaces, hyphens and case do not matter.")
            @NotBlank(message = "a code is needed")
            @Size(max = 64, message = "at most 64 characters")
            String code) {}

    /** Shown once. */
    @Schema
    public record RecoveryCodes(
            @Doc("Shown once. Each works once in place of the app's code.")
            List<String> recoveryCodes) {}

    SecondFactorResource(Identities identities, SecondFactors factors, MemberAudit audit) {
        this.identities = identities;
        this.factors = factors;
        this.audit = audit;
    }

    @POST
    @Self
    @Path("/start")
    @Endpoint(
            id = "startSecondFactor",
            summary = "Make a secret for an authenticator app",
            description = "It counts once it is confirmed. 409 already_exists if an app is set up. Not for a "
                    + "session by single sign-on.")
    public SecondFactors.Secret start() {
        return factors.start(identities.current().principal());
    }

    @POST
    @Self
    @Path("/confirm")
    @Consumes("application/json")
    @Endpoint(
            id = "confirmSecondFactor",
            summary = "Turn the second factor on with the app's first code",
            description = "This session then counts as verified; the person's other sessions must give a code. A "
                    + "wrong code gives 422. After 5 wrong codes in a row the next try must wait (429), from "
                    + "one minute up to one hour.")
    public RecoveryCodes confirm(Body<SecondFactorCode> body) {
        Identities.Session session = identities.current();
        List<String> codes =
                factors.confirm(session.principal(), session.sid(), body.read().code());
        audit.record(session.principal(), "member.second_factor_enabled");
        return new RecoveryCodes(codes);
    }

    @POST
    @Self(sso = true, beforeSecondFactor = true)
    @Path("/verify")
    @Consumes("application/json")
    @Endpoint(
            id = "verifySecondFactor",
            summary = "Give this session's code",
            description = "A wrong code gives 422. After 5 wrong codes in a row the next try must wait (429), from "
                    + "one minute up to one hour.")
    public RestResponse<Void> verify(Body<SecondFactorCode> body) {
        Identities.Session session = identities.current();
        factors.verify(session.principal(), session.sid(), body.read().code());
        return RestResponse.noContent();
    }

    @POST
    @Self
    @Path("/remove")
    @Consumes("application/json")
    @Endpoint(
            id = "removeSecondFactor",
            summary = "Turn the second factor off",
            description = "A wrong code gives 422. After 5 wrong codes in a row the next try must wait (429), from "
                    + "one minute up to one hour. Not for a session by single sign-on.")
    public RestResponse<Void> remove(Body<SecondFactorCode> body) {
        Principal who = identities.current().principal();
        factors.remove(who, body.read().code());
        audit.record(who, "member.second_factor_removed");
        return RestResponse.noContent();
    }
}

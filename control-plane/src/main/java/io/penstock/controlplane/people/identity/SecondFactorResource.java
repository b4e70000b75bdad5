package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.people.secondfactor.SecondFactors;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Self;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Response;
import java.util.List;

/** Sets up, checks and removes the caller's authenticator app. */
@Path("/v1/me/second-factor/actions")
@Produces("application/json")
@RunOnVirtualThread
public class SecondFactorResource {
    private final Identities identities;
    private final SecondFactors factors;
    private final MemberAudit audit;
    private final Bodies bodies;

    /** A code of the app, or a recovery code. */
    public record SecondFactorCode(
            @NotBlank(message = "a code is needed") @Size(max = 64, message = "at most 64 characters")
            String code) {}

    /** Shown once. */
    public record RecoveryCodes(List<String> recoveryCodes) {}

    SecondFactorResource(Identities identities, SecondFactors factors, MemberAudit audit, Bodies bodies) {
        this.identities = identities;
        this.factors = factors;
        this.audit = audit;
        this.bodies = bodies;
    }

    @POST
    @Self
    @Path("/start")
    public SecondFactors.Secret start() {
        return factors.start(identities.current().principal());
    }

    @POST
    @Self
    @Path("/confirm")
    @Consumes("application/json")
    public RecoveryCodes confirm(byte[] body) {
        Identities.Session session = identities.current();
        List<String> codes = factors.confirm(session.principal(), session.sid(), code(body));
        audit.record(session.principal(), "member.second_factor_enabled");
        return new RecoveryCodes(codes);
    }

    @POST
    @Self(sso = true, beforeSecondFactor = true)
    @Path("/verify")
    @Consumes("application/json")
    public Response verify(byte[] body) {
        Identities.Session session = identities.current();
        factors.verify(session.principal(), session.sid(), code(body));
        return Response.noContent().build();
    }

    @POST
    @Self
    @Path("/remove")
    @Consumes("application/json")
    public Response remove(byte[] body) {
        Principal who = identities.current().principal();
        factors.remove(who, code(body));
        audit.record(who, "member.second_factor_removed");
        return Response.noContent().build();
    }

    private String code(byte[] body) {
        return bodies.read(body, SecondFactorCode.class).code();
    }
}

package io.penstock.controlplane.provisioning.credential;

import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.group.GroupScopes;
import io.penstock.controlplane.tenants.group.PermissionSet;
import io.penstock.controlplane.tenants.group.ScopeTemplate;
import io.penstock.controlplane.tenants.group.TemplateCheck;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;

/** Shows the subjects that a template's presets compile to, before a group has it. */
@Path("/v1/accounts/{account}/signing-key-groups/actions/check")
@Tag("credentials")
@Produces("application/json")
@RunOnVirtualThread
public class TemplateResource {
    private final Caller caller;
    private final AccountRepository accounts;
    private final TemplateCheck check;
    private final GroupScopes scopes;

    TemplateResource(Caller caller, AccountRepository accounts, TemplateCheck check, GroupScopes scopes) {
        this.caller = caller;
        this.accounts = accounts;
        this.check = check;
        this.scopes = scopes;
    }

    @POST
    @Requires(Permission.SIGNING_KEYS_WRITE)
    @Consumes("application/json")
    @Endpoint(id = "checkScopeTemplate", summary = "The subjects that a template allows, with its presets compiled")
    @Returns(description = "The subjects. Nothing is stored.")
    public PermissionSet compile(@PathParam("account") String account, Body<ScopeTemplate> body) {
        caller.onResource(account, scope -> accounts.get(scope, account));
        ScopeTemplate template = body.read();
        check.validate(template);
        ScopeTemplate compiled = scopes.compiled(template);
        return new PermissionSet(compiled.publish(), compiled.subscribe(), compiled.responses());
    }
}

package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.RegistryPaths;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistryConfig;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistryConfigUpdate;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistryMode;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;

/** The compatibility and the mode of the account and of each schema name. */
@Path(RegistryPaths.BASE)
@Tag("schemas")
@Produces({"application/json", RegistryBodies.V1_JSON, RegistryBodies.ANY_VERSION_JSON})
@RunOnVirtualThread
public class SettingResource {
    private final SettingChanges settings;

    SettingResource(SettingChanges settings) {
        this.settings = settings;
    }

    @GET
    @Path("/config")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(id = "getRegistryConfig", summary = "Get the account's compatibility")
    public RegistryConfig getConfig(@PathParam("account") String account) {
        return settings.config(account, SettingRows.ACCOUNT, true);
    }

    @PUT
    @Path("/config")
    @Consumes({"application/json", RegistryBodies.V1_JSON, RegistryBodies.ANY_VERSION_JSON})
    @Requires(Permission.SCHEMAS_WRITE)
    @Endpoint(id = "setRegistryConfig", summary = "Set the account's compatibility")
    public RegistryConfigUpdate setConfig(@PathParam("account") String account, Body<RegistryConfigUpdate> body) {
        return settings.setConfig(account, SettingRows.ACCOUNT, body);
    }

    @DELETE
    @Path("/config")
    @Requires(Permission.SCHEMAS_WRITE)
    @Endpoint(id = "resetRegistryConfig", summary = "Reset the account's compatibility")
    public RegistryConfig resetConfig(@PathParam("account") String account) {
        return settings.resetConfig(account, SettingRows.ACCOUNT);
    }

    @GET
    @Path("/config/{subject}")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(id = "getRegistrySubjectConfig", summary = "Get a schema name's compatibility")
    public RegistryConfig getSubjectConfig(
            @PathParam("account") String account,
            @PathParam("subject") @Doc("A schema name.") String subject,
            @QueryParam("defaultToGlobal") boolean inherit) {
        return settings.config(account, RegistryInput.name(subject), inherit);
    }

    @PUT
    @Path("/config/{subject}")
    @Consumes({"application/json", RegistryBodies.V1_JSON, RegistryBodies.ANY_VERSION_JSON})
    @Requires(Permission.SCHEMAS_WRITE)
    @Endpoint(id = "setRegistrySubjectConfig", summary = "Set a schema name's compatibility")
    public RegistryConfigUpdate setSubjectConfig(
            @PathParam("account") String account,
            @PathParam("subject") @Doc("A schema name.") String subject,
            Body<RegistryConfigUpdate> body) {
        return settings.setConfig(account, RegistryInput.name(subject), body);
    }

    @DELETE
    @Path("/config/{subject}")
    @Requires(Permission.SCHEMAS_WRITE)
    @Endpoint(id = "resetRegistrySubjectConfig", summary = "Reset a schema name's compatibility")
    public RegistryConfig resetSubjectConfig(
            @PathParam("account") String account, @PathParam("subject") @Doc("A schema name.") String subject) {
        return settings.resetConfig(account, RegistryInput.name(subject));
    }

    @GET
    @Path("/mode")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(id = "getRegistryMode", summary = "Get the account's mode")
    public RegistryMode getMode(@PathParam("account") String account) {
        return settings.mode(account, SettingRows.ACCOUNT, true);
    }

    @PUT
    @Path("/mode")
    @Consumes({"application/json", RegistryBodies.V1_JSON, RegistryBodies.ANY_VERSION_JSON})
    @Requires(Permission.SCHEMAS_WRITE)
    @Endpoint(id = "setRegistryMode", summary = "Set the account's mode")
    public RegistryMode setMode(
            @PathParam("account") String account,
            @QueryParam("force") @Doc("Allows `IMPORT` beside existing versions.") boolean force,
            Body<RegistryMode> body) {
        return settings.setMode(account, SettingRows.ACCOUNT, body.read(), force);
    }

    @DELETE
    @Path("/mode")
    @Requires(Permission.SCHEMAS_WRITE)
    @Endpoint(id = "resetRegistryMode", summary = "Reset the account's mode")
    public RegistryMode resetMode(@PathParam("account") String account) {
        return settings.resetMode(account, SettingRows.ACCOUNT);
    }

    @GET
    @Path("/mode/{subject}")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(id = "getRegistrySubjectMode", summary = "Get a schema name's mode")
    public RegistryMode getSubjectMode(
            @PathParam("account") String account,
            @PathParam("subject") @Doc("A schema name.") String subject,
            @QueryParam("defaultToGlobal") boolean inherit) {
        return settings.mode(account, RegistryInput.name(subject), inherit);
    }

    @PUT
    @Path("/mode/{subject}")
    @Consumes({"application/json", RegistryBodies.V1_JSON, RegistryBodies.ANY_VERSION_JSON})
    @Requires(Permission.SCHEMAS_WRITE)
    @Endpoint(id = "setRegistrySubjectMode", summary = "Set a schema name's mode")
    public RegistryMode setSubjectMode(
            @PathParam("account") String account,
            @PathParam("subject") @Doc("A schema name.") String subject,
            @QueryParam("force") @Doc("Allows `IMPORT` beside existing versions.") boolean force,
            Body<RegistryMode> body) {
        return settings.setMode(account, RegistryInput.name(subject), body.read(), force);
    }

    @DELETE
    @Path("/mode/{subject}")
    @Requires(Permission.SCHEMAS_WRITE)
    @Endpoint(id = "resetRegistrySubjectMode", summary = "Reset a schema name's mode")
    public RegistryMode resetSubjectMode(
            @PathParam("account") String account, @PathParam("subject") @Doc("A schema name.") String subject) {
        return settings.resetMode(account, RegistryInput.name(subject));
    }
}

package io.penstock.controlplane.tenants.group;

import io.penstock.controlplane.platform.api.Schema;
import jakarta.annotation.Nullable;

/** What users without permissions of their own may do. Null opens everything. */
@Schema(input = true, description = "An empty allow list allows everything that is not denied.")
public record PermissionSet(
        ScopeTemplate.SubjectPermission publish,
        ScopeTemplate.SubjectPermission subscribe,
        @Nullable ScopeTemplate.ResponsePermission responses) {

    /** The same as a template, whose rules of validity and of what stays closed hold for it too. */
    public ScopeTemplate asTemplate() {
        return new ScopeTemplate(publish, subscribe, responses, null, null, null, null, null, null, null, null);
    }

    public PermissionSet withDefaults() {
        ScopeTemplate whole = asTemplate().withDefaults();
        return new PermissionSet(whole.publish(), whole.subscribe(), whole.responses());
    }
}

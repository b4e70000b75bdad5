package io.penstock.controlplane.tenants.group;

/** What users without permissions of their own may do. Null opens everything. */
public record PermissionSet(
        ScopeTemplate.SubjectPermission publish,
        ScopeTemplate.SubjectPermission subscribe,
        ScopeTemplate.ResponsePermission responses) {

    /** The same as a template, whose rules of validity and of what stays closed hold for it too. */
    public ScopeTemplate asTemplate() {
        return new ScopeTemplate(publish, subscribe, responses, null, null, null, null, null, null, null);
    }

    public PermissionSet withDefaults() {
        ScopeTemplate whole = asTemplate().withDefaults();
        return new PermissionSet(whole.publish(), whole.subscribe(), whole.responses());
    }
}

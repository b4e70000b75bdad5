package io.penstock.accountservice.account;

/**
 * What the control plane wants of a signing-key group.
 *
 * @param publicKey a key whose seed the tenant holds; null to have this service make the keys
 * @param unscoped whether that key's users carry their own permissions, in which case the template is ignored
 */
public record GroupSpec(String role, String description, TemplateSpec template, String publicKey, boolean unscoped) {
    public GroupSpec {
        template = unscoped ? TemplateSpec.denyAll(false) : template;
    }
}

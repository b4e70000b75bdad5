package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.support.sql.Sql;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Locale;

/** Removes a deleted person's address from other tables. The audit logs keep it, because their events cannot change. */
@Singleton
class AddressErasure {
    private static final String NO_ADDRESS = "deleted-person@deleted.invalid";
    private static final String NO_NAME = "Deleted person";

    private final Tenancy tenancy;
    private final Sql sql;

    AddressErasure(Tenancy tenancy, Sql sql) {
        this.tenancy = tenancy;
        this.sql = sql;
    }

    /** From sign-ups, and from organisations that the person was invited to or has left. Call it outside a transaction. */
    void elsewhere(Principal who) {
        String address = who.email().toLowerCase(Locale.ROOT);
        for (String key : List.of(who.userId(), address)) {
            List<String> organizations = tenancy.anonymous(() -> {
                sql.set("app.deleted_person", key);
                return sql.list(
                        "select distinct org_id from invitation where ?1 in (email, accepted_by, inviter_id)",
                        Sql.TEXT,
                        key);
            });
            organizations.forEach(org -> tenancy.runAs(org, _ -> {
                in(org, who);
                return null;
            }));
        }
        tenancy.anonymous(
                () -> sql.update("delete from signup where email = ?1 or directory_id = ?2", address, who.sub()));
    }

    /** From one organisation, in the caller's transaction. */
    void in(String org, Principal who) {
        String address = who.email().toLowerCase(Locale.ROOT);
        sql.update("""
                update invitation set email = ?4, version = version + 1,
                  state = case state when 'pending' then 'revoked' else state end
                where org_id = ?1 and (email = ?2 or accepted_by = ?3)
                """, org, address, who.userId(), NO_ADDRESS);
        sql.update(
                "update invitation set inviter_name = ?3, version = version + 1 where org_id = ?1 and inviter_id = ?2",
                org,
                who.userId(),
                NO_NAME);
        // The audit log also finds what the person issued under a former address.
        sql.update("""
                update issuance set issued_by = ?4 where org_id = ?1 and (lower(issued_by) = ?2 or id in (
                  select cast(details as json) ->> 'issuance_id' from audit_event
                  where org_id = ?1 and actor_id = ?3 and action = 'credential.issued'))
                """, org, address, who.userId(), NO_NAME);
        sql.update("""
                update notification_channel
                set target = ?3, enabled = false, confirmed = false, code_mac = null, version = version + 1
                where org_id = ?1 and type = 'EMAIL' and lower(target) = ?2
                """, org, address, NO_ADDRESS);
        // A dismissed finding names who dismissed it.
        sql.update("""
                update advisor_state set findings = replace(findings, ?2, ?3) where org_id = ?1 and strpos(findings, ?2) > 0
                """, org, "\"by\":\"" + who.email() + "\"", "\"by\":\"" + NO_NAME + "\"");
    }
}

package io.penstock.controlplane.people.sso;

import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Actors;
import io.penstock.controlplane.platform.tenancy.PublicIssuers;
import io.penstock.controlplane.platform.tenancy.Rights;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import jakarta.inject.Singleton;

/** Tells the owners if their stored provider is a public one. A migration queues this for each organisation with a provider. */
@Singleton
class SuspensionNotice implements DueHandler {
    private final Tenancy tenancy;
    private final SignInSettings settings;
    private final SignInMails mails;

    SuspensionNotice(Tenancy tenancy, SignInSettings settings, SignInMails mails) {
        this.tenancy = tenancy;
        this.settings = settings;
        this.mails = mails;
    }

    @Override
    public String kind() {
        return "sso.check";
    }

    @Override
    public void run(DueTasks.Task task) {
        tenancy.runAs(task.orgId(), scope -> {
            SignInSettings.Row row = settings.read(scope);
            Scope bySystem = new Scope(scope.orgId(), null, Actors.SYSTEM, Rights.NONE);
            PublicIssuers.refusal(row.issuer(), row.domain())
                    .ifPresent(refusal -> mails.providerSuspended(bySystem, row.issuer(), refusal.reason()));
            return null;
        });
    }
}

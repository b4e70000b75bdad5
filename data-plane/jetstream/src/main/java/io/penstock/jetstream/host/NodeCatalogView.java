package io.penstock.jetstream.host;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.account.Account;
import io.penstock.jetstream.account.CatalogView;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.function.Consumer;

/** Gives the group loops access to the control loop's catalog. */
record NodeCatalogView(GroupHosts hosts) implements CatalogView {
    @Override
    public boolean acknowledges(Account account, String subject) {
        String text = Subjects.toUtf8(subject);
        StreamConfig stream = hosts.catalog().streamFor(account.name(), text);
        JetStreamLimits limits = account.access().limits();
        if (stream == null
                && hosts.control().context().regional()
                && limits != null
                && !limits.regions().local()) {
            stream = account.remote().taking(text);
        }
        return stream != null && !stream.noAck();
    }

    @Override
    public boolean isCurrent() {
        return !hosts.control().context().distributed() && hosts.groups().solo().leading();
    }

    @Override
    public void catchUp(Account account, Consumer<Boolean> done) {
        GroupHost control = hosts.control();
        control.loop().execute(() -> hosts.catalog().catchUpEverywhere(control.account(account.name()), done));
    }
}

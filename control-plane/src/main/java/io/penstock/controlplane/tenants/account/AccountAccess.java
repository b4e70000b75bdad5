package io.penstock.controlplane.tenants.account;

import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.function.BiFunction;

/** The check before anything is asked of the broker for an account. */
@ApplicationScoped
public class AccountAccess {
    private final RequestInfo request;
    private final Caller caller;
    private final AccountRepository accounts;

    AccountAccess(RequestInfo request, Caller caller, AccountRepository accounts) {
        this.request = request;
        this.caller = caller;
        this.accounts = accounts;
    }

    /** 404 for a foreign account, 403 without the operation's permission or, for changes, when the account is suspended. */
    public Scope require(String accountId) {
        return require(accountId, request.permission());
    }

    /** As the other one, with something to look up in the same transaction. */
    public <T> T require(String accountId, BiFunction<Scope, AccountEntity, T> work) {
        return require(accountId, request.permission(), work);
    }

    /** Checks a permission other than the operation's. */
    public Scope require(String accountId, Permission permission) {
        return require(accountId, permission, (scope, account) -> scope);
    }

    public <T> T require(String accountId, Permission permission, BiFunction<Scope, AccountEntity, T> work) {
        return caller.onResource(accountId, scope -> work.apply(scope, check(scope, accountId, permission)));
    }

    /** As {@link #require(String)}, inside a transaction. */
    public AccountEntity check(Scope scope, String accountId) {
        return check(scope, accountId, request.permission());
    }

    private AccountEntity check(Scope scope, String accountId, Permission permission) {
        AccountEntity account = accounts.get(scope, accountId);
        scope.require(permission);
        if (permission.changes() && !"active".equals(account.state)) {
            throw ProblemException.of(ErrorCode.ACCOUNT_SUSPENDED, "The account is suspended; reading still works.");
        }
        return account;
    }
}

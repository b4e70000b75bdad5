package io.penstock.broker.resolver;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The resolver in force, which a reload may replace by another one. */
public final class ReplaceableResolver implements AccountResolver {
    private volatile AccountResolver current;

    public ReplaceableResolver(AccountResolver first) {
        this.current = first;
    }

    /** Closes the resolver that was in force. On the thread that uses the resolver. */
    public void replace(AccountResolver next) {
        AccountResolver before = current;
        current = next;
        before.close();
    }

    @Override
    public Optional<String> fetch(String account) throws IOException {
        return current.fetch(account);
    }

    @Override
    public boolean store(String account, String jwt) throws IOException {
        return current.store(account, jwt);
    }

    @Override
    public boolean delete(String account) throws IOException {
        return current.delete(account);
    }

    @Override
    public void discard(String account) throws IOException {
        current.discard(account);
    }

    @Override
    public Map<String, Long> deletions() throws IOException {
        return current.deletions();
    }

    @Override
    public List<String> accounts() throws IOException {
        return current.accounts();
    }

    @Override
    public boolean keepsAll() {
        return current.keepsAll();
    }

    @Override
    public boolean allowsDelete() {
        return current.allowsDelete();
    }

    @Override
    public void close() {
        current.close();
    }
}

package io.penstock.controlplane.testing;

import io.penstock.controlplane.people.identity.ProviderSessions;
import io.penstock.controlplane.people.identity.UserDirectory;
import io.penstock.controlplane.people.identity.UserDirectory.DirectoryUser;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.quarkus.arc.Unremovable;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** Users in memory. */
@Alternative
@Unremovable
@ApplicationScoped
public class TestingUserDirectory implements UserDirectory, ProviderSessions {
    /** A password that begins like this does not meet the policy. */
    public static final String REFUSED = "refused by policy";

    private final Set<String> failing = ConcurrentHashMap.newKeySet();
    private final Set<String> ended = ConcurrentHashMap.newKeySet();
    private final Set<String> disabled = ConcurrentHashMap.newKeySet();
    private final Set<String> unanswered = ConcurrentHashMap.newKeySet();
    private final Set<String> staff = ConcurrentHashMap.newKeySet();
    private final Map<String, DirectoryUser> byId = new ConcurrentHashMap<>();
    private final Map<String, String> passwords = new ConcurrentHashMap<>();
    private final Map<String, Instant> setByAdministrator = new ConcurrentHashMap<>();

    @Override
    public Optional<DirectoryUser> findByEmail(String email) {
        return byId.values().stream().filter(user -> user.email().equals(email)).findFirst();
    }

    @Override
    public String createUnverified(String email) {
        String id = UUID.randomUUID().toString();
        byId.put(id, new DirectoryUser(id, email, State.UNVERIFIED));
        return id;
    }

    @Override
    public void replacePassword(String id, String password) {
        if (password.startsWith(REFUSED)) {
            throw ProblemException.invalidField(ErrorCode.VALIDATION_FAILED, "password", "policy", "not this one");
        }
        passwords.put(id, password);
    }

    @Override
    public void markVerified(String id) {
        byId.computeIfPresent(id, (key, user) -> new DirectoryUser(id, user.email(), State.ACTIVE));
    }

    @Override
    public void endSessions(String id) {
        if (failing.remove(id)) {
            throw ProblemException.of(ErrorCode.UNAVAILABLE, "The directory is away.");
        }
        ended.add(id);
    }

    @Override
    public void disable(String id) {
        byId.computeIfPresent(id, (key, user) -> new DirectoryUser(id, user.email(), State.UNVERIFIED));
        ended.add(id);
    }

    @Override
    public void delete(String id) {
        byId.remove(id);
        passwords.remove(id);
    }

    /** Makes a user as if somebody had signed up and confirmed. */
    public void add(String id, String email, String password) {
        byId.put(id, new DirectoryUser(id, email, State.ACTIVE));
        passwords.put(id, password);
    }

    @Override
    public void rename(String id, String name) {}

    @Override
    public void changeEmail(String id, String email) {
        byId.put(id, new DirectoryUser(id, email, State.ACTIVE));
    }

    @Override
    public boolean isPassword(String id, String password) {
        return password.equals(passwords.get(id));
    }

    @Override
    public boolean isStaff(String id) {
        return staff.contains(id);
    }

    @Override
    public Standing standing(String sub, String sid, boolean claimsStaff) {
        return isEnabled(sub) ? new Open(setByAdministrator.getOrDefault(sub, Instant.EPOCH)) : new Ended();
    }

    @Override
    public boolean isEnabled(String sub) {
        if (unanswered.contains(sub)) {
            throw new IllegalStateException("the provider is away");
        }
        return !disabled.contains(sub);
    }

    public void disabledByAdministrator(String id) {
        disabled.add(id);
    }

    public void enabledByAdministrator(String id) {
        disabled.remove(id);
    }

    /** Questions about this user's standing fail from now on. */
    public void goAwayFor(String id) {
        unanswered.add(id);
    }

    /** As by the provider's administrator. Other changes have no date here, so the service must end sessions itself. */
    public void passwordWasSet(String id, Instant at) {
        setByAdministrator.put(id, at);
    }

    public void makeStaff(String id) {
        staff.add(id);
    }

    public boolean hasPassword(String id) {
        return passwords.containsKey(id);
    }

    public boolean sessionsEnded(String id) {
        return ended.contains(id);
    }

    public void failToEndSessionsOnce(String id) {
        failing.add(id);
    }
}

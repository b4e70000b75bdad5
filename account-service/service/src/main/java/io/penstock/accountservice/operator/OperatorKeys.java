package io.penstock.accountservice.operator;

import io.penstock.accountservice.custody.DataKeys;
import io.penstock.accountservice.custody.KeyRef;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.store.OperatorEntity;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.GenericClaims;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeySigner;
import io.penstock.claims.OperatorClaims;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Signs in the operator's name, with the active one of its three signing keys. Call every method in a transaction.
 *
 * <p>The signing keys have the numbers 1 to 3, which are their positions in the operator's token. Key {@code n} starts at
 * version {@code n} in the key store, and each replacement is three versions later, so the store alone tells them apart.
 */
@ApplicationScoped
public class OperatorKeys {
    public static final int SIGNING_KEYS = 3;

    static final String OWNER = DataKeys.OPERATOR;
    static final KeyRef IDENTITY = new KeyRef(OWNER, "identity", 1);

    private static final String SIGNING = "signing";

    private final KeyVault vault;
    private final EntityManager entities;
    private final Clock clock;
    private volatile Decoded decoded;

    /** Decoding verifies a signature, so the last result is kept. */
    private record Decoded(String jwt, OperatorClaims claims) {}

    OperatorKeys(KeyVault vault, EntityManager entities, Clock clock) {
        this.vault = vault;
        this.entities = entities;
        this.clock = clock;
    }

    /** The operator's public parts. */
    public OperatorEntity operator() {
        return find(LockModeType.NONE).orElseThrow(OperatorKeys::noOperator);
    }

    /** As {@link #operator}, locked for a change. It must be the transaction's first read of the operator. */
    public OperatorEntity lock() {
        return find(LockModeType.PESSIMISTIC_WRITE).orElseThrow(OperatorKeys::noOperator);
    }

    Optional<OperatorEntity> find(LockModeType lock) {
        return Optional.ofNullable(entities.find(OperatorEntity.class, OperatorEntity.ID, lock));
    }

    private static IllegalStateException noOperator() {
        return new IllegalStateException("there is no operator yet: the first start has not finished");
    }

    /** Public signing keys in their order. */
    public List<String> signingKeys() {
        return claims().signingKeys();
    }

    /** The public key that signs now. */
    public String activeKey() {
        return signingKeys().get(operator().activeSigningKey - 1);
    }

    /** The token of an account. */
    public String signAccount(AccountClaims claims, long issuedAt) {
        return signAccount(claims, operator().activeSigningKey, issuedAt);
    }

    /** The token of an account, signed with the key of this number. */
    public String signAccount(AccountClaims claims, int number, long issuedAt) {
        return JwtEncoder.encode(claims, signer(number), issuedAt);
    }

    /** The request to delete an account on the nodes. */
    public String signDeletion(String accountPublicKey) {
        NKeySigner signer = signer(operator().activeSigningKey);
        GenericClaims request = GenericClaims.deleteAccounts(signer.publicKey(), List.of(accountPublicKey));
        return JwtEncoder.encode(request, signer, clock.instant().getEpochSecond());
    }

    /** Throws {@link VaultException} unless this process can sign with the active key. */
    public void checkActiveKey() {
        byte[] _ = signer(operator().activeSigningKey).sign(new byte[1]);
    }

    /** Puts a new key in the place of this one, also in the operator's token. Afterwards call {@link #destroyReplaced}. */
    public void replace(int number) {
        List<Integer> versions = new ArrayList<>(versions());
        versions.set(number - 1, versions.get(number - 1) + SIGNING_KEYS);
        use(versions, claims().registered().name(), claims().registered().issuedAt());
    }

    /** Destroys the signing keys that the operator's token no longer lists. */
    public void destroyReplaced() {
        List<Integer> listed = versions();
        for (int version : vault.versions(OWNER, SIGNING)) {
            if (version < listed.get(index(version))) {
                vault.destroy(signing(version));
            }
        }
    }

    /** Gives a new operator its token, with the newest keys of the store if there are any. */
    void initialise(String name) {
        List<Integer> versions = newestVersions(List.of(1, 2, 3));
        use(versions, name, 0);
        operator().activeSigningKey = oldest(versions);
    }

    /** Follows replacements that the key store knows and an older database does not. Returns whether there were any. */
    boolean adoptNewerKeys() {
        OperatorEntity operator = operator();
        List<Integer> known = versions();
        List<Integer> newest = newestVersions(known);
        if (newest.equals(known)) {
            return false;
        }
        newest.forEach(version -> vault.publicKey(signing(version)));
        use(newest, claims().registered().name(), claims().registered().issuedAt());
        operator.activeSigningKey = oldest(newest);
        operator.previousSigningKey = null;
        return true;
    }

    private void use(List<Integer> versions, String name, long lastIssuedAt) {
        OperatorEntity operator = operator();
        List<String> keys = versions.stream()
                .map(version -> vault.ensure(signing(version), KeyType.OPERATOR))
                .toList();
        operator.signingKeyVersions = versions.stream().map(String::valueOf).collect(Collectors.joining(","));
        operator.jwt = JwtEncoder.encode(
                OperatorClaims.of(operator.publicKey, name, keys, operator.systemAccountPublicKey),
                vault.signer(IDENTITY, operator.publicKey),
                Math.max(clock.instant().getEpochSecond(), lastIssuedAt + 1));
    }

    private List<Integer> newestVersions(List<Integer> atLeast) {
        List<Integer> newest = new ArrayList<>(atLeast);
        for (int version : vault.versions(OWNER, SIGNING)) {
            newest.set(index(version), Math.max(version, newest.get(index(version))));
        }
        return newest;
    }

    /** Keys become active in the order of their age, so the oldest is the one that was active last. */
    private static int oldest(List<Integer> versions) {
        return index(Collections.min(versions)) + 1;
    }

    private static int index(int version) {
        return (version - 1) % SIGNING_KEYS;
    }

    private static KeyRef signing(int version) {
        return new KeyRef(OWNER, SIGNING, version);
    }

    private List<Integer> versions() {
        return Stream.of(operator().signingKeyVersions.split(",", -1))
                .map(Integer::valueOf)
                .toList();
    }

    private NKeySigner signer(int number) {
        return vault.signer(signing(versions().get(number - 1)), signingKeys().get(number - 1));
    }

    private OperatorClaims claims() {
        String jwt = operator().jwt;
        Decoded known = decoded;
        if (known == null || !known.jwt().equals(jwt)) {
            try {
                known = new Decoded(jwt, JwtDecoder.decodeOperator(jwt));
            } catch (InvalidTokenException e) {
                throw new IllegalStateException("the stored operator token is damaged", e);
            }
            decoded = known;
        }
        return known.claims();
    }
}

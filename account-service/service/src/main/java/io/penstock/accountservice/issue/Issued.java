package io.penstock.accountservice.issue;

import java.time.Instant;

/**
 * A user token as it was issued.
 *
 * @param creds the whole credentials file when the key was made here, else null; not kept anywhere
 * @param shortPassword stands for the token over MQTT if it is a device's and the key was made here, else null
 * @param password takes the place of {@code creds} if it was asked for, else null
 */
public record Issued(
        String issuanceId,
        String userPublicKey,
        String jti,
        String jwt,
        Instant issuedAt,
        Instant expiresAt,
        SecretText creds,
        SecretText shortPassword,
        SecretText password) {}

package io.penstock.awsrole;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;

/**
 * The keys of a role. The first call fetches them, and a later call renews them shortly before they expire. It starts no
 * thread and needs no closing. Thread-safe; calls may block.
 */
public final class RoleKeys {
    private static final Duration STS_TIMEOUT = Duration.ofSeconds(10);

    private final AwsRole role;
    private final String region;
    private AwsCredentialsProvider provider;

    /** @param region where STS is asked unless {@code AWS_REGION} is set */
    public RoleKeys(AwsRole role, String region) {
        this.role = role;
        this.region = region;
    }

    public AwsCredentials current() throws IOException {
        try {
            return provider().resolveCredentials();
        } catch (RuntimeException e) {
            // The SDK reports an unreadable token file or a malformed address with unchecked exceptions of the JDK.
            Throwable cause = e instanceof UncheckedIOException ? e.getCause() : e;
            String reason = cause instanceof IOException ? cause.toString() : cause.getMessage();
            throw new IOException("the role's keys cannot be fetched: " + reason, e);
        }
    }

    private synchronized AwsCredentialsProvider provider() {
        if (provider == null) {
            provider = switch (role) {
                case ENVIRONMENT -> fromEnvironment();
                case INSTANCE ->
                    InstanceProfileCredentialsProvider.builder()
                            .profileFile(noProfiles())
                            .build();
            };
        }
        return provider;
    }

    private AwsCredentialsProvider fromEnvironment() {
        if (isSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE)) {
            return StsWebIdentityTokenFileCredentialsProvider.builder()
                    .stsClient(sts())
                    .asyncCredentialUpdateEnabled(false)
                    .build();
        }
        if (isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI)
                || isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI)) {
            return ContainerCredentialsProvider.builder().build();
        }
        throw SdkClientException.create("the environment names no role; it has none of AWS_WEB_IDENTITY_TOKEN_FILE,"
                + " AWS_CONTAINER_CREDENTIALS_FULL_URI and AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
    }

    /** The region is always given, because the SDK would otherwise ask the instance metadata service for it. */
    private StsClient sts() {
        return StsClient.builder()
                .region(Region.of(SdkSystemSetting.AWS_REGION
                        .getStringValue()
                        .filter(name -> !name.isBlank())
                        .orElse(region)))
                .credentialsProvider(AnonymousCredentialsProvider.create())
                .defaultsMode(DefaultsMode.STANDARD)
                .overrideConfiguration(own -> own.defaultProfileFile(noProfiles()))
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(STS_TIMEOUT)
                        .socketTimeout(STS_TIMEOUT))
                .build();
    }

    private static boolean isSet(SdkSystemSetting setting) {
        return setting.getStringValue().filter(value -> !value.isBlank()).isPresent();
    }

    private static ProfileFile noProfiles() {
        return ProfileFile.aggregator().build();
    }
}

package io.penstock.admin.backup.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.FileSet;
import io.penstock.admin.backup.archive.Manifest;
import java.io.IOException;

/** Copies the wrapped keys and the revocation journal of an account-service that keeps them in a folder. */
public final class KeyFolder {
    private KeyFolder() {}

    /** Null if the keys are in account-service's database. */
    public static Manifest.Part save(Installation installation, Backup backup) throws IOException {
        JsonNode first = installation.keys(null);
        if (!first.path("store").asText().equals("folder")) {
            return null;
        }
        return backup.write("keys", out -> {
            for (JsonNode page = first;
                    ;
                    page = installation.keys(page.path("next_after").asText())) {
                for (JsonNode file : page.path("files")) {
                    FileSet.add(
                            out,
                            file.path("path").asText(),
                            file.path("content").binaryValue());
                }
                if (!page.hasNonNull("next_after")) {
                    return;
                }
            }
        });
    }
}

package io.penstock.accountservice.custody;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Key-encryption keys in a private file: one a line, each 32 bytes in base64, the newest first. */
final class KekFile {
    private KekFile() {}

    static List<byte[]> read(Path file) throws IOException {
        PrivateFiles.requireOwnerOnly(file);
        byte[] text = Files.readAllBytes(file);
        try {
            // A single key may be broken over lines.
            Optional<byte[]> single = decode(text);
            if (single.isPresent()) {
                return List.of(single.get());
            }
            List<byte[]> keys = new ArrayList<>();
            for (int start = 0, end, number = 1; start < text.length; start = end + 1, number++) {
                end = lineEnd(text, start);
                byte[] line = Arrays.copyOfRange(text, start, end);
                Optional<byte[]> key = decode(line);
                if (key.isEmpty() && !new String(line, US_ASCII).isBlank()) {
                    throw new IOException("line " + number + " of " + file + " must hold 32 bytes in base64");
                }
                key.ifPresent(keys::add);
                Arrays.fill(line, (byte) 0);
            }
            if (keys.isEmpty()) {
                throw new IOException(file + " must hold 32 bytes in base64, it is empty");
            }
            return keys;
        } finally {
            Arrays.fill(text, (byte) 0);
        }
    }

    private static int lineEnd(byte[] text, int start) {
        int end = start;
        while (end < text.length && text[end] != '\n') {
            end++;
        }
        return end;
    }

    private static Optional<byte[]> decode(byte[] text) {
        try {
            return Optional.of(Base64.getMimeDecoder().decode(text)).filter(key -> key.length == Envelope.KEY_LENGTH);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    static void create(Path file, SecureRandom random) throws IOException {
        byte[] key = new byte[Envelope.KEY_LENGTH];
        random.nextBytes(key);
        byte[] text = Base64.getEncoder().encode(key);
        if (file.toAbsolutePath().getParent() != null) {
            Files.createDirectories(file.toAbsolutePath().getParent());
        }
        PrivateFiles.writeNew(file, text);
        Arrays.fill(text, (byte) 0);
        Arrays.fill(key, (byte) 0);
    }
}

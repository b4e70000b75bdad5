/**
 * The format of a backup: encrypted parts, and a manifest that is written last.
 *
 * <p>A backup is a folder or prefix with a plain {@code backup.json}, one object for each stream, database and region's
 * usage, and {@code manifest}. Each object is encrypted with Tink's AES-GCM-HKDF streaming AEAD in segments of 64 KiB.
 * Its associated data is the backup's id and the object's name, so a changed, cut or exchanged object fails to decrypt.
 * The manifest is written last, after every other object was read back.
 */
package io.penstock.admin.backup.archive;

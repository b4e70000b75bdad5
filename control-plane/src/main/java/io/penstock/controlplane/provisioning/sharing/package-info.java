/**
 * Exports, imports and shares. account-service signs the activation when the share is made, with the account's internal
 * key, so a key rotation does not stop imports. {@code ShareReissue} renews it when the export's subject changes.
 * Deleting a share revokes it in the exporter's claims and removes it from the importer's. Import cycles are detected
 * only among accounts of one organisation.
 *
 * <p>A stream share's token is a hash of both public keys and the stream's name, so sharing again gives the same
 * {@code external}. The exports revoke activations older than the row. Revoking deletes the row. The export of its
 * requests names the stream's birth, and the broker refuses any other stream. Mirrors that are connected when the stream
 * goes to the trash still get its stored messages.
 */
package io.penstock.controlplane.provisioning.sharing;

/** What file and memory stores share: blocks of records in the order of their sequences, and the searches in them. */
package io.penstock.storage.block;

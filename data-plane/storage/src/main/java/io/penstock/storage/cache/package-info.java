/** The memory that all file stores of a node share: cached index pages and budgets. Thread-safe. */
package io.penstock.storage.cache;

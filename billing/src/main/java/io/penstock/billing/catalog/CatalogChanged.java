package io.penstock.billing.catalog;

/** Fired outside any transaction after an edited catalogue has replaced the previous one. */
public record CatalogChanged() {}

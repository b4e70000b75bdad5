package io.penstock.schema.registry;

import io.penstock.schema.Definition;

/**
 * A schema that can be registered.
 *
 * @param text what readers get: compact JSON in the author's order, or {@code .proto} text with its comments
 */
public record ParsedSchema(Definition definition, String text) {}

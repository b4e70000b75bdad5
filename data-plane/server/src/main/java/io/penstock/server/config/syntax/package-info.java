/** The configuration language: from text to a tree of values that know their position. */
package io.penstock.server.config.syntax;

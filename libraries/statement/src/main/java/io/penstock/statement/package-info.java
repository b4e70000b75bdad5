/**
 * Signed requests between services. Each request carries {@code Penstock-Statement}, a compact JWS (HS256) over
 * {@code iss} (the calling service), {@code sub}, {@code act}, {@code htm}, {@code htu} (the path, with or without the
 * query), {@code bsh} (base64url SHA-256 of the body, even an empty one), {@code rid}, {@code iat} and {@code exp}.
 * Except for GET, a statement is accepted once, so give each call its own {@code rid}.
 */
package io.penstock.statement;

package io.penstock.controlplane.platform.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * What the Java type and the validation constraints do not say about a field, parameter or body. It enforces nothing.
 * On a list or map, the members from {@link #schema} on describe the elements.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.PARAMETER})
public @interface Doc {
    long UNSET = Long.MIN_VALUE;

    /** The description, in Markdown. */
    String value() default "";

    /** For a parameter, or an input's field, that is required without {@code @NotNull}. */
    boolean required() default false;

    /** For a request body, or an answer's field, that may be absent. */
    boolean optional() default false;

    boolean writeOnly() default false;

    long minItems() default UNSET;

    long maxItems() default UNSET;

    boolean uniqueItems() default false;

    /** The name of a schema that replaces the Java type. */
    String schema() default "";

    /** The JSON type, where the Java type suggests another. */
    String type() default "";

    /** The prefix of an id, such as {@code acct}. */
    String id() default "";

    String format() default "";

    String pattern() default "";

    String[] values() default {};

    long minLength() default UNSET;

    long maxLength() default UNSET;

    long minimum() default UNSET;

    long maximum() default UNSET;

    String byDefault() default "";

    String[] examples() default {};
}

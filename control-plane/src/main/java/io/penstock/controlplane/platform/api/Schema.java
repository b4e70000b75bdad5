package io.penstock.controlplane.platform.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a record as part of the public API. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Schema {
    /** By default the record's name. */
    String name() default "";

    /** An input refuses unknown fields, and its fields are optional by default. Other records show every field. */
    boolean input() default false;

    String description() default "";

    /** An example, as JSON. */
    String example() default "";
}

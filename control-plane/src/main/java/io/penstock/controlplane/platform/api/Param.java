package io.penstock.controlplane.platform.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** A parameter of one operation that the method's signature does not show. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Repeatable(Param.List.class)
public @interface Param {
    String name();

    String in() default "query";

    Doc doc() default @Doc;

    /** Holds repeated annotations. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    @interface List {
        Param[] value();
    }
}

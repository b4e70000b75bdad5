package io.penstock.controlplane.platform.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Puts a resource method into the API document. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Endpoint {
    /** The operation id, which generated clients use as a name. */
    String id();

    String summary();

    String description() default "";

    /** Whether the operation takes {@code dry_run=true}. Its change then needs a plan. */
    boolean dryRun() default false;

    /** Names of parameters in api.yaml that the method's signature does not show. */
    String[] parameters() default {};
}

package org.pdtoolkit.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Adds to the {@link JsonSchema} of a record or a field what its Java type does not say. It does
 * not affect reading or writing.
 *
 * <p>On a list or a map, {@link #oneOf}, {@link #format} and {@link #type} describe the elements.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface Doc {
    /** The description. */
    String value() default "";

    /** The possible values, separated by commas. */
    String oneOf() default "";

    /** A format of JSON Schema, such as {@code date-time}. */
    String format() default "";

    /** The JSON types, separated by commas, such as {@code string, null}. */
    String type() default "";

    /** Whether every response has the field, although the record can do without it. */
    boolean required() default false;

    /** Whether the object has more fields than the record. True for all records of the API. */
    boolean open() default false;

    /** A record whose fields come first in the same object. */
    Class<?> base() default Record.class;
}

package io.balsa.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test that stays in {@code mvn verify} though it uses the real clock, sockets or processes. All other such
 * tests have the tag {@code system}.
 */
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface RealPart {
    /** Names the part that the test proves, such as "the mapped log". */
    String value();
}

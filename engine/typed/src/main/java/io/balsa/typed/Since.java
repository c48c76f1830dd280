package io.balsa.typed;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a record, an enum constant or a record's component as an addition of a
 * {@linkplain io.balsa.raft.spi.Versioned version}, so that it is not stored before the group has that version. On an
 * enum or a sealed interface, it marks all their values. The stored bytes stay the same.
 *
 * <p>A value <i>uses</i> a marked record or constant that it contains at any depth. It uses a marked component unless
 * that is null, an empty optional, or a primitive zero or false. An empty collection or string is a use, so a
 * constructor must not put one in the place of null. While the group is below the version:
 *
 * <ul>
 * <li>a command that uses the addition is rejected as {@code NOT_UPGRADED};
 * <li>a state that uses it fails its snapshot with a warning, so that the former release can still start. Leave a
 * marked component of the state null until {@code onVersion} reaches its version. A rescue stores the state anyway;
 * <li>a reply that uses it is delivered, and the member warns once.
 * </ul>
 *
 * <p>A state machine with marks must implement {@code Versioned}, with a {@code newestVersion} of at least its highest
 * mark. Otherwise its member refuses to start. Until the group has that {@code newestVersion}, commands whose types
 * have marks are decoded once more, on the caller's thread.
 *
 * <p>Jackson's {@code @JsonInclude} can make {@link RecordCodec#encode} write the name of an unused component, which
 * stops the former release. A {@link TypedNode} removes such names. With {@link TypedNode#stateMachine}, keep the
 * annotation off marked components and their records.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD, ElementType.RECORD_COMPONENT})
public @interface Since {
    /** Returns the first version that has the addition. */
    int value();
}

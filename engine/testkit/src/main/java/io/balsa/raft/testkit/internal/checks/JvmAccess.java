package io.balsa.raft.testkit.internal.checks;

import org.agrona.DirectBuffer;

/** Names the JVM flag that the test kit needs, in place of Agrona's {@link NoClassDefFoundError}. */
public final class JvmAccess {
    private JvmAccess() {
    }

    /** Throws an {@link IllegalStateException} unless Agrona's buffers work in this JVM. */
    public static void require() {
        if (!Object.class.getModule().isExported("jdk.internal.misc", DirectBuffer.class.getModule())) {
            throw new IllegalStateException("the test kit needs a JVM flag; add to the test JVM (Maven: the property"
                + " argLine): --add-opens java.base/jdk.internal.misc=ALL-UNNAMED");
        }
    }
}

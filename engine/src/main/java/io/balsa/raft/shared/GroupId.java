package io.balsa.raft.shared;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Identifies one use of a group's name on hosts.
 *
 * @param generation is 0 for the first use, and higher for each further one
 * @param clusterId  follows from the other two, unless the group was restored
 */
public record GroupId(String name, long generation, long clusterId) {
    /** Refuses a negative generation. */
    public GroupId {
        if (generation < 0) {
            throw new IllegalArgumentException("group " + name + ": the generation is " + generation
                + "; give 0 for the first use of a name, and a higher number for each further one");
        }
    }

    /**
     * Returns the id whose cluster id is derived from {@code name} and {@code generation}. Every directory of the group
     * stores that id, so the formula must never change.
     */
    public static GroupId of(String name, long generation) {
        final String text = generation == 0 ? name : name + "/" + generation;
        try {
            final byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return new GroupId(name, generation, ByteBuffer.wrap(digest).getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Returns the Java call that deletes this generation, such as {@code BalsaHost.delete("a", 0)}, for messages. */
    public String deleteCall() {
        return "BalsaHost.delete(\"" + name + "\", " + generation + ")";
    }
}

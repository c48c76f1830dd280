package io.balsa.typed.internal.codec;

import com.fasterxml.jackson.databind.JavaType;
import io.balsa.raft.shared.DigestedEntries;

/** Holds the entries of an {@link EncodedMap} in their stored bytes, so that a shape need not walk them. */
public interface EncodedEntries extends DigestedEntries {
    /** Returns whether the entries have the bytes that a map of these declared types stores. */
    boolean hasTypes(JavaType keyType, JavaType valueType);

    int size();

    /** Estimates the bytes of all keys and values. The layout of the entries has no influence. */
    long estimateBytes();

    /** Returns the digest that {@link MapShape} gives any map with these entries. */
    @Override
    long digest();
}

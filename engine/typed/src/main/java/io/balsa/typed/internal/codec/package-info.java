/**
 * Writes, reads, digests and samples values in the exact form of {@link io.balsa.typed.RecordCodec}. This package is
 * internal, but its bytes and digests are stored, and must stay.
 *
 * <p>{@link StorableTypes} checks a type, and makes a {@link Shape} for each type within it. The shapes write to a
 * {@link CborOutput}, read from a {@link CborInput}, and digest by the rules of {@link ValueDigest}. A
 * {@link RecordShape} in frequent use gets a {@link CompiledRecord}.
 *
 * <p>This is the lowest layer of the module. It reaches the entries of a {@link io.balsa.typed.FrozenMap} through
 * {@link EncodedEntries}, and the caller of {@code StorableTypes} supplies that map's shape. It also notes where the
 * former form may lose values, since the same walk over a type finds those places.
 */
@NullMarked
package io.balsa.typed.internal.codec;

import org.jspecify.annotations.NullMarked;

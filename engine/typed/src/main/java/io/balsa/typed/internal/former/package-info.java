/**
 * Writes and reads the former form of {@link io.balsa.typed.RecordCodec}, which is Jackson's CBOR. This package is
 * internal, and only {@code RecordCodec} calls it, through {@link FormerCodec}.
 *
 * <p>The reader stays for stored data. The writer stays too: a value that only its Jackson annotations preserve takes
 * this form, and {@code RecordCodec.encode} keeps its bytes.
 */
@NullMarked
package io.balsa.typed.internal.former;

import org.jspecify.annotations.NullMarked;

/**
 * Sizes, places and allocates the media driver's files. {@code BufferPlan} has the sizes, and {@code BufferDirectory}
 * the place.
 */
package io.balsa.aeron.internal.buffer;

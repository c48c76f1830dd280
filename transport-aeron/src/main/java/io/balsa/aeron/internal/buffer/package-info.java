/**
 * Sizes, places and allocates the media driver's files. {@code BufferPlan} has the sizes, and {@code BufferDirectory}
 * the place. {@code StartReservation} reserves the room of the driver's own files, and {@code LogFiles} that of each
 * log. What finds no room goes to the {@code Fallback}.
 */
package io.balsa.aeron.internal.buffer;

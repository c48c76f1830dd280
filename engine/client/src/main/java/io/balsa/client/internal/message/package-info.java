/**
 * Encodes and decodes what callers and ports send to each other, and holds the numbers on which both must agree. Former
 * versions read the same bytes. No API: any part may change.
 */
@NullMarked
package io.balsa.client.internal.message;

import org.jspecify.annotations.NullMarked;

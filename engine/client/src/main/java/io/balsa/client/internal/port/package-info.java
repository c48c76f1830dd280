/**
 * Serves the requests of clients at a member. {@code Dispatcher} checks each request, and passes it to a handler of its
 * {@code ServedGroup}. No API: any part may change.
 */
@NullMarked
package io.balsa.client.internal.port;

import org.jspecify.annotations.NullMarked;

/**
 * Sends a client's requests until a port answers. {@code ClientRunner} lends threads to the {@code ClientAgent}, whose
 * queries, streams and sessions all ask through one {@code Requester}. No API: any part may change.
 */
@NullMarked
package io.balsa.client.internal.caller;

import org.jspecify.annotations.NullMarked;

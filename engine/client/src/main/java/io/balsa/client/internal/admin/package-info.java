/**
 * Carries out administration for remote clients: {@link io.balsa.client.internal.admin.AdminHandler} at the port,
 * {@link io.balsa.client.internal.admin.AdminCalls} at the client. No API: any part may change.
 *
 * <p>What may take long is a <i>job</i> at one member, under a number that the client draws. A repeated request waits
 * for the same job, and the request before it is told that the job is pending. So a client tells a slow member from a
 * dead one, and the port needs no clock.
 */
@NullMarked
package io.balsa.client.internal.admin;

import org.jspecify.annotations.NullMarked;

/** Sends and receives the frames of one stream, and renews a publication that has ended or is too short. */
package io.balsa.aeron.internal.stream;

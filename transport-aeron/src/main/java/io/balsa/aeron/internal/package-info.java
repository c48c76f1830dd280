/** Holds what the transport's packages and its clients share. Internal: it may change in any version. */
package io.balsa.aeron.internal;

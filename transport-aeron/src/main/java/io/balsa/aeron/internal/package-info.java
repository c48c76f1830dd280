/** Holds what the transport's packages share. Internal: it may change in any version. */
package io.balsa.aeron.internal;

/**
 * Holds a job in the form in which it travels, its loaded classes, and the interface of other engines. Internal: it may
 * change in any version.
 */
@NullMarked
package io.balsa.mapreduce.internal;

import org.jspecify.annotations.NullMarked;

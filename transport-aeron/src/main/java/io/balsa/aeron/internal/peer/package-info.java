/** Keeps the three streams to each other member, follows its address, and reports its silent ports. */
package io.balsa.aeron.internal.peer;

/** Looks up the names of peers off the loop, and checks that peers can reach a member's own address. */
package io.balsa.aeron.internal.address;

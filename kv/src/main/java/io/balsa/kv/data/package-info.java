/** Holds the values of keys and the replies about them. All are immutable. */
package io.balsa.kv.data;

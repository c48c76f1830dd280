/**
 * Reads and writes RESP and its commands, for clients and nodes. Internal.
 */
package io.balsa.kv.resp;

/** Holds what several of Balsa's modules share about the API's changes and readings. It is no API. */
package io.balsa.raft.shared.call;

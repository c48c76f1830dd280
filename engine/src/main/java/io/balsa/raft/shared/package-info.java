/** Holds what several of Balsa's modules share. It is no part of the API. */
package io.balsa.raft.shared;

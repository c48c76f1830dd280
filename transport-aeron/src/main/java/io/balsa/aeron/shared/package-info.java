/**
 * Holds what this module shares with Balsa's own services: the link for requests and answers outside Raft, and the
 * checks of a bind address and of the libraries' versions. No API: any part may change.
 */
package io.balsa.aeron.shared;

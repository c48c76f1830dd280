/** Holds the arguments of calls that only Balsa's modules make, where they name the API's values. It is no API. */
package io.balsa.raft.shared.call;

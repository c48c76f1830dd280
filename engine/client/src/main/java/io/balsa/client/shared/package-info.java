/** Holds what this module shares with Balsa's own services. No API: any part may change. */
package io.balsa.client.shared;

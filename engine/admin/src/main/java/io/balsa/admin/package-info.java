/**
 * Holds what an operator asks of a group and what its members answer, whichever protocol carries it. The servers of
 * {@code balsa} and {@code mr} share it with their command lines. No API: any part may change.
 */
package io.balsa.admin;

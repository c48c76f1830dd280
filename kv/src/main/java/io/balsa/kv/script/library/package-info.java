/**
 * Provides the Lua libraries that Redis offers to scripts. Each function counts its loops and its allocations in the
 * budget of the run. The tables of the libraries are frozen and shared by all runs.
 */
package io.balsa.kv.script.library;

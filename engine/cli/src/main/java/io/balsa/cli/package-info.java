/**
 * Holds the options and commands that the programs {@code balsa} and {@code mr} share. Nothing here is API. The help is
 * that of {@code balsa}; {@code mr} replaces some of its lines through a resource bundle.
 */
package io.balsa.cli;

/** Holds {@code balsa group}: the commands that administer any embedded group through its client ports. */
package io.balsa.cli.remote;

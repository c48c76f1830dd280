/** Defines what each command does to the keys. It knows neither the log nor a connection. */
package io.balsa.kv.command;

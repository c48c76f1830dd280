/** Runs Lua scripts, which reach the keys through commands alone. */
package io.balsa.kv.script;

/**
 * Runs Lua scripts, which reach the keys through commands alone. {@link io.balsa.kv.script.Scripts} is the entry.
 *
 * <p>The interpreter is Balsa's own. Scripts for Redis need Lua 5.1, where every number is a double, and a node needs
 * bounds on steps and memory that also hold inside one call of {@code string.rep} or {@code string.find}. The libraries
 * on Maven Central do not fit:
 *
 * <ul>
 * <li>LuaJ implements Lua 5.2, has had no release there since 3.0.1, and does not count allocations.
 * <li>Rembulan implements Lua 5.3, whose integers change arithmetic and formatting, and its author has left it.
 * <li>A binding to C Lua needs a native library for each platform, and a memory fault in it ends the node.
 * </ul>
 *
 * <p>Each would also need {@code struct}, {@code cjson}, {@code cmsgpack} and {@code bit}. Lua 5.1 no longer changes,
 * and the log holds only a script's effects, so a fix to the interpreter cannot make replicas differ.
 * docs/kv.md lists the differences from Redis.
 */
package io.balsa.kv.script;

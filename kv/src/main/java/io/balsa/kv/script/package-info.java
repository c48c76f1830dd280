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
 *
 * <p>The differences from Redis 7.0:
 *
 * <ul>
 * <li>Missing are {@code coroutine}, {@code load}, {@code loadstring}, {@code gcinfo}, {@code string.dump}, the
 * settings of {@code cjson}, {@code redis.acl_check_cmd} and the debugger. {@code redis.log} discards its message.
 * <li>Every write is replicated: {@code redis.set_repl} takes {@code REPL_ALL} only.
 * <li>Tail calls count towards the depth.
 * <li>An error inside a library function may differ in its position prefix and in how it names the argument.
 * <li>What Lua leaves unspecified may differ: the order of {@code pairs} and of equal elements after a sort, and the
 * length of a table with holes.
 * <li>A RESP3 client gets booleans, big numbers and verbatim strings in their RESP2 form.
 * </ul>
 *
 * <h2>Commands in scripts</h2>
 * Besides the commands on keys, a script may call {@code PING}, {@code ECHO}, {@code SELECT 0}, {@code INFO} and
 * {@code PUBSUB}; the last two describe the leader. The error for an unknown command names it.
 */
package io.balsa.kv.script;

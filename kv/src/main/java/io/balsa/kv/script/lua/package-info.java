/**
 * Parses and interprets Lua 5.1 within a {@link io.balsa.kv.script.lua.Budget}.
 *
 * <p>A Lua value is a {@code Boolean}, a {@code Double}, a {@code String} with one byte in each character, a
 * {@code LuaTable}, a {@code LuaFunction} or a {@code Constant}. The parser resolves each variable to a slot and builds
 * an immutable tree, which any number of threads may run at once.
 */
package io.balsa.kv.script.lua;

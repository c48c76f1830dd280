package io.balsa.kv.script;

import java.util.List;

import io.balsa.kv.data.KvReply;

/** Executes the commands that a script calls. */
@FunctionalInterface
public interface ScriptHost {
    /**
     * Returns the reply to one command; an unknown command or a wrong argument gives a {@link KvReply.Failure}. An
     * exception ends the script, and no {@code pcall} catches it.
     *
     * @param words the name and the arguments, which the host may keep
     */
    KvReply call(List<byte[]> words);
}

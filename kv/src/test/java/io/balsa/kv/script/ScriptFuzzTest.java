package io.balsa.kv.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.data.KvReply;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs changed scripts. Each ends with a reply or at a bound, and allocates in proportion to its budget. */
@Tag("fuzz")
class ScriptFuzzTest {
    private final Scripts scripts = new Scripts(50_000, 1 << 20, 1 << 20, () -> 1, () -> 0);

    @Test
    void changedSources() throws IOException {
        final List<byte[]> samples = RecordedScript.all().stream()
            .filter(script -> !script.answer().startsWith("-") && !script.source().contains("randomseed"))
            .map(script -> script.request().get(1)).toList();
        fuzzer("scripts", input -> succeeds(new String(input, ISO_8859_1), ""))
            .words(" end ", "nil", "...", "..", "-", "0/0", "1/0", "2^31", "{}", "%", "[[", "()", ",")
            .run(samples, 5_000);
    }

    @Test
    void changedPatternsFormatsAndDocuments() {
        final String source = """
            local s = ARGV[1]
            pcall(cjson.decode, s) pcall(cmsgpack.unpack, s) pcall(string.gsub, s, s, s) tonumber(s)
            pcall(struct.unpack, s, s:rep(9)) pcall(struct.pack, s, 1, 2, 3) pcall(string.format, s, -1, 0, 1e300)
            """;
        fuzzer("script-data", input -> succeeds(source, new String(input, ISO_8859_1)))
            .run(RecordedScript.words("{\"a\":[1e3,null,\"\\ud83d\\ude00\"]}", "\223\201\241a\315\1\2\300\303",
                "(.-)%f[%w][^a-c]*()%b()%1?$", ">!4Bc0i3sd", "%-5.2x%+.0e%010g", "-0x1.8p3"), 3_000);
    }

    @Test
    void everyFunctionTakesEveryKindOfArgument() {
        final String source = """
            local odd = {0, -1, 2^31, -2^63, 0/0, '', 'ab', {1, 2}, type, true, cjson.null}
            local functions = {}
            for _, library in ipairs{_G, string, table, math, bit, struct, cjson, cmsgpack, redis} do
                for _, f in pairs(library) do functions[#functions + 1] = f end
            end
            local s = ARGV[1] .. 'four'
            local f = functions[s:byte(1) % #functions + 1]
            for i = 0, #odd do pcall(f, odd[i], odd[s:byte(2) % 12], odd[s:byte(3) % 12], odd[s:byte(4) % 12]) end
            """;
        fuzzer("script-arguments", input -> succeeds(source, new String(input, ISO_8859_1)))
            .run(Stream.iterate(0, i -> i < 160, i -> i + 1).map(i -> new byte[] {i.byteValue(), 1, 1, 1}).toList(),
                1_000);
    }

    private static Fuzzer fuzzer(String name, Fuzzer.Parser parser) {
        return Fuzzer.of(name, parser).refusal(CommandException.class, "script exceeded").allocates(16 << 20, 512);
    }

    private boolean succeeds(String source, String argument) {
        final KvReply reply = scripts.execute(RecordedScript.words("EVAL", source, "0", argument), RecordedScript.ECHO);
        return !(reply instanceof KvReply.Failure);
    }
}

package io.balsa.kv.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.wire.OpCode;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpeculativeStateTest {
    @ParameterizedTest
    @ValueSource(strings = {"GET a", "SET a 1 PX 500;INCR a", "RPUSH l x y;LPOP l;XADD s * f v", "SET a x;INCR a;DEL a",
        "SET a 1;SETRANGE b 0 x;FLUSHALL;SADD c m"})
    void aRunPredictsWhatItsEntryDoes(String calls) {
        final SpeculativeState before = SpeculativeState.of(KvView.EMPTY.at(new Moment(1_000, 2_000)));
        final ScriptRun run = new ScriptRun(before, (script, host) -> {
            Stream.of(calls.split(";")).forEach(call -> host.call(words(call)));
            return KvReply.Ok.OK;
        }, new ScriptRun.Bounds(1 << 20, Levels.FLOOR, () -> false), 0);
        final Command eval = new Command(OpCode.CALL, words("EVAL script 0"), Needs.READ_RIGHT | Needs.WRITE_RIGHT);
        final Command effects = run.effectsOf(eval, Long.MAX_VALUE);

        final KvView executed = before.after(effects).view();
        final KvView predicted = run.stateAfter(effects).view();
        assertEquals(calls.startsWith("GET"), before.view().revision() == predicted.revision());
        assertEquals(executed, predicted);
        assertEquals(executed.revision(), predicted.revision());
        assertEquals(executed.written(), predicted.written());
    }

    private static List<byte[]> words(String line) {
        return Stream.of(line.split(" ")).map(word -> word.getBytes(US_ASCII)).toList();
    }
}

package io.balsa.kv.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.wire.AsUserDecoder;
import io.balsa.kv.wire.ChangeUsersDecoder;
import io.balsa.kv.wire.CloseSessionDecoder;
import io.balsa.kv.wire.ExecuteDecoder;
import io.balsa.kv.wire.MessageHeaderDecoder;
import io.balsa.kv.wire.OpenSessionDecoder;
import org.agrona.DirectBuffer;

/** Shows a command in the store's log in one line, as its client has sent it. A script appears as its writes. */
public final class CommandWords {
    private static final HexFormat ESCAPED = HexFormat.of().withPrefix("\\x");

    private CommandWords() {
    }

    /** Returns the words of the command that fills {@code entry}, or empty if the bytes are no command of the store. */
    public static Optional<String> of(DirectBuffer entry) {
        return describe(entry, CommandWords::line);
    }

    /** As {@link #of}, without keys and values, for output that an operator may pass on. */
    public static Optional<String> nameOf(DirectBuffer entry) {
        return describe(entry, words -> word(words.getFirst()));
    }

    private static Optional<String> describe(DirectBuffer entry, Function<List<byte[]>, String> line) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        if (entry.capacity() < MessageHeaderDecoder.ENCODED_LENGTH
            || header.wrap(entry, 0).schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
            return Optional.empty();
        }
        try {
            new EntryCheck().requireWhole(0, entry, 0, entry.capacity());
            final int offset = header.templateId() == AsUserDecoder.TEMPLATE_ID
                ? new AsUserDecoder().wrapAndApplyHeader(entry, 0, header).limit() : 0;
            return switch (header.wrap(entry, offset).templateId()) {
                case OpenSessionDecoder.TEMPLATE_ID -> Optional.of("BALSA.OPEN");
                case CloseSessionDecoder.TEMPLATE_ID -> Optional.of("BALSA.CLOSE");
                case ChangeUsersDecoder.TEMPLATE_ID -> Optional.of("a change of users");
                case ExecuteDecoder.TEMPLATE_ID -> Optional
                    .of(describe(Command.of(new ExecuteDecoder().wrapAndApplyHeader(entry, offset, header)), line));
                default -> Optional.empty();
            };
        } catch (IllegalStateException | CommandException | IOException otherBytes) {
            return Optional.empty();
        }
    }

    private static String describe(Command command, Function<List<byte[]>, String> line) throws IOException {
        return switch (command.op()) {
            case TRANSACTION -> "EXEC of " + lines(Transaction.of(command.arguments()).commands(), line);
            case EFFECTS -> "effects " + lines(Effects.of(command.arguments()).writes(), line);
            default -> line.apply(command.words());
        };
    }

    private static String lines(List<List<byte[]>> commands, Function<List<byte[]>, String> line) {
        return commands.stream().map(line).collect(Collectors.joining("; ", "[", "]"));
    }

    private static String line(List<byte[]> words) {
        return words.stream().map(CommandWords::word).collect(Collectors.joining(" "));
    }

    /** Escapes bytes that are no UTF-8, and those of control characters, which would end a line or steer a terminal. */
    private static String word(byte[] bytes) {
        final StringBuilder text = new StringBuilder();
        final CharsetDecoder decoder = UTF_8.newDecoder();
        final ByteBuffer rest = ByteBuffer.wrap(bytes);
        final CharBuffer letters = CharBuffer.allocate(bytes.length);
        while (rest.hasRemaining()) {
            final CoderResult end = decoder.reset().decode(rest, letters.clear(), true);
            for (letters.flip(); letters.hasRemaining();) {
                final char letter = letters.get();
                if (Character.isISOControl(letter)) {
                    text.append(ESCAPED.formatHex(String.valueOf(letter).getBytes(UTF_8)));
                } else {
                    text.append(letter == '"' || letter == '\\' ? "\\" : "").append(letter);
                }
            }
            if (end.isError()) {
                text.append(ESCAPED.formatHex(new byte[] {rest.get()}));
            }
        }
        return text.isEmpty() || text.indexOf(" ") >= 0 ? "\"" + text + "\"" : text.toString();
    }
}

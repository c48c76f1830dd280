package io.balsa.kv.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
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
    private CommandWords() {
    }

    /** Returns the words of the command that fills {@code entry}, or empty if the bytes are no command of the store. */
    public static Optional<String> of(DirectBuffer entry) {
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
                case ExecuteDecoder.TEMPLATE_ID ->
                    Optional.of(describe(Command.of(new ExecuteDecoder().wrapAndApplyHeader(entry, offset, header))));
                default -> Optional.empty();
            };
        } catch (IllegalStateException | CommandException | IOException otherBytes) {
            return Optional.empty();
        }
    }

    private static String describe(Command command) throws IOException {
        return switch (command.op()) {
            case TRANSACTION -> "EXEC of " + lines(Transaction.of(command.arguments()).commands());
            case EFFECTS -> "effects " + lines(Effects.of(command.arguments()).writes());
            default -> line(command.words());
        };
    }

    private static String lines(List<List<byte[]>> commands) {
        return commands.stream().map(CommandWords::line).collect(Collectors.joining("; ", "[", "]"));
    }

    private static String line(List<byte[]> words) {
        return words.stream().map(CommandWords::word).collect(Collectors.joining(" "));
    }

    /** Escapes control characters, which would end the line or steer a terminal. */
    private static String word(byte[] bytes) {
        final StringBuilder text = new StringBuilder();
        for (final char letter : new String(bytes, UTF_8).toCharArray()) {
            if (Character.isISOControl(letter)) {
                text.append("\\x").append(HexFormat.of().toHexDigits((byte) letter));
            } else {
                text.append(letter == '"' || letter == '\\' ? "\\" : "").append(letter);
            }
        }
        return text.isEmpty() || text.indexOf(" ") >= 0 ? "\"" + text + "\"" : text.toString();
    }
}

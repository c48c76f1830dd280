package io.balsa.admin;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

import io.balsa.raft.Change;

/** Writes and reads a {@link Change} as the words of a request, such as {@code ADD 3 host:9030}. */
public final class ChangeWords {
    private static final String LEARNER = "LEARNER";
    private static final int LAST_PORT = 65_534;

    private final String command;
    private final ToIntFunction<String> portOf;

    /**
     * @param command the first word of each request
     * @param portOf  reads an address, and throws {@link IllegalArgumentException} where it is none
     */
    public ChangeWords(String command, ToIntFunction<String> portOf) {
        this.command = command;
        this.portOf = portOf;
    }

    public List<String> write(Change change) {
        return switch (change) {
            case Change.Add add -> words("ADD", add.id(), add.address());
            case Change.AddLearner add -> words("ADD", add.id(), add.address(), LEARNER);
            case Change.Replace replace -> words("REPLACE", replace.leaving(), replace.id(), replace.address());
            case Change.Remove remove -> words("REMOVE", remove.id());
            case Change.Move move -> words("MOVE", move.id(), move.address());
            case Change.Cancel cancel -> words("CANCEL");
            case Change.Upgrade upgrade -> words("UPGRADE");
        };
    }

    private List<String> words(Object... arguments) {
        return Stream.concat(Stream.of(command), Stream.of(arguments)).map(Object::toString).toList();
    }

    /**
     * Reads a request.
     *
     * @return empty for {@code LIST}, which changes nothing
     * @throws IllegalArgumentException when it is none
     */
    public Optional<Change> read(List<String> words) {
        final String verb = words.size() < 2 ? "" : words.get(1).toUpperCase(Locale.ROOT);
        if (verb.equals("LIST")) {
            require(words, 2, "LIST");
            return Optional.empty();
        }
        return Optional.of(switch (verb) {
            case "ADD" -> {
                final boolean learner = words.size() == 5 && words.get(4).equalsIgnoreCase(LEARNER);
                require(words, learner ? 5 : 4, "ADD id host:port [LEARNER]");
                yield learner ? Change.addLearner(id(words.get(2)), address(words.get(3)))
                    : Change.add(id(words.get(2)), address(words.get(3)));
            }
            case "REPLACE" -> {
                require(words, 5, "REPLACE leaving id host:port");
                yield Change.replace(id(words.get(2)), id(words.get(3)), address(words.get(4)));
            }
            case "REMOVE" -> {
                require(words, 3, "REMOVE id");
                yield Change.remove(id(words.get(2)));
            }
            case "MOVE" -> {
                require(words, 4, "MOVE id host:port");
                yield Change.move(id(words.get(2)), address(words.get(3)));
            }
            case "CANCEL" -> {
                require(words, 2, "CANCEL");
                yield Change.cancel();
            }
            case "UPGRADE" -> {
                require(words, 2, "UPGRADE");
                yield Change.upgrade();
            }
            default -> throw new IllegalArgumentException(
                command + " takes LIST, ADD, REPLACE, REMOVE, MOVE, CANCEL or UPGRADE");
        });
    }

    private void require(List<String> words, int count, String usage) {
        if (words.size() != count) {
            throw new IllegalArgumentException("wrong number of arguments: " + command + " " + usage);
        }
    }

    /** Reads a member's id, and throws {@link IllegalArgumentException} where the word is none. */
    public static int id(String word) {
        if (!word.matches("\\d{1,5}") || Integer.parseInt(word) > 0xFFFF) {
            throw new IllegalArgumentException("'" + word + "' is no node id: those are 0 to 65535");
        }
        return Integer.parseInt(word);
    }

    /**
     * Returns {@code word} if it is a valid address. The highest port is refused, since a node also binds the next one.
     */
    private String address(String word) {
        final int port = portOf.applyAsInt(word);
        if (port < 1 || port > LAST_PORT) {
            throw new IllegalArgumentException("'" + word + "': nodes reach each other at a port of 1 to " + LAST_PORT
                + ", and the next one");
        }
        return word;
    }
}

package io.balsa.mapreduce.streaming;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a shell command into words and operators, as POSIX does. A word includes its quotes and substitutions.
 * Comments and the bodies of here-documents are left out.
 */
final class ShellTokens {
    static final Pattern REDIRECTION = Pattern.compile("\\d*(<<[<-]?|[<>]&|<>|>[>|]?|<)");
    static final Pattern CONTROL = Pattern.compile("&&|\\|\\||;;|[|&;()\n]");
    /** Bounds the recursion of this class and of {@link Pipelines}. */
    static final int MAX_DEPTH = 64;
    private static final String WORD_ENDS = " \t\n|&;()<>";

    /** Holds a word or an operator, and its place in the command. The last token has an empty text. */
    record Token(String text, int from, int to) {
    }

    /** Reports a syntax error, or syntax that dash, bash and BusyBox may read in different ways. */
    static final class UnknownSyntax extends Exception {
        private static final long serialVersionUID = 1;
    }

    private record HereDocument(String delimiter, boolean stripsTabs, boolean joinsLines) {
    }

    private final String command;
    /** Those whose bodies begin on the next line. */
    private final Deque<HereDocument> pending = new ArrayDeque<>();
    private Token last = new Token("", 0, 0);
    private int at;
    private int depth;

    private ShellTokens(String command) {
        this.command = command;
    }

    static List<Token> of(String command) throws UnknownSyntax {
        final ShellTokens reader = new ShellTokens(command);
        final List<Token> tokens = new ArrayList<>();
        do {
            tokens.add(reader.next());
        } while (!tokens.getLast().text().isEmpty());
        return tokens;
    }

    static void require(boolean known) throws UnknownSyntax {
        if (!known) {
            throw new UnknownSyntax();
        }
    }

    private Token next() throws UnknownSyntax {
        final String before = last.text();
        skipBlanks();
        require(!sees("((") && !sees("&>"));
        final int from = at;
        if (!skip(REDIRECTION) && !skip(CONTROL)) {
            while (at < command.length() && WORD_ENDS.indexOf(command.charAt(at)) < 0) {
                skipPart(false);
            }
        }
        last = new Token(command.substring(from, at).replace("\\\n", ""), from, at);
        if (before.matches("\\d*<<-?")) {
            require(last.text().matches("[\\w.-]+|\\\\\\w+|'[^'\n]+'|\"[^\"\\\\\n]+\""));
            final String delimiter = last.text().replaceAll("(?s)^['\"\\\\]|['\"]$", "");
            pending.add(new HereDocument(delimiter, before.endsWith("-"), delimiter.equals(last.text())));
        }
        while (last.text().equals("\n") && !pending.isEmpty()) {
            skipBody(pending.remove());
        }
        return last;
    }

    private void skipBlanks() {
        while (sees(" ") || sees("\t") || sees("\\\n")) {
            at += sees("\\") ? 2 : 1;
        }
        if (sees("#")) {
            at = endOfLine();
        }
    }

    private void skipBody(HereDocument document) throws UnknownSyntax {
        String line = "";
        while (at < command.length() && !line.equals(document.delimiter())) {
            final int end = endOfLine();
            line = command.substring(at, end);
            line = document.stripsTabs() ? line.replaceFirst("^\t+", "") : line;
            require(!document.joinsLines() || !line.endsWith("\\"));
            at = Math.min(end + 1, command.length());
        }
    }

    /** Skips one character of a word, or the whole quotation or substitution that it begins. */
    private void skipPart(boolean inDoubleQuotes) throws UnknownSyntax {
        require(++depth <= MAX_DEPTH);
        switch (take()) {
            case '\\' -> take();
            case '\'' -> {
                while (!inDoubleQuotes && take() != '\'') {
                    // all is literal
                }
            }
            case '"' -> {
                while (!skip("\"")) {
                    skipPart(true);
                }
            }
            case '`' -> {
                while (!skip("`")) {
                    skip("\\");
                    take();
                }
            }
            case '$' -> skipSubstitution(inDoubleQuotes);
            default -> {
                // it stands for itself
            }
        }
        depth--;
    }

    private void skipSubstitution(boolean inDoubleQuotes) throws UnknownSyntax {
        require(!sees("["));
        if (skip("((")) {
            for (int open = 2; open > 0;) {
                require(!sees("'"));
                open += sees("(") ? 1 : sees(")") ? -1 : 0;
                skipPart(true);
            }
        } else if (skip("(")) {
            skipCommands();
        } else if (skip("{")) {
            while (!skip("}")) {
                require(!(inDoubleQuotes && sees("'")));
                skipPart(inDoubleQuotes);
            }
        } else if (sees("'") && !inDoubleQuotes) {
            skipPart(false);
            require(!command.startsWith("\\'", at - 2)); // bash would read on
        } else {
            skip("$");
        }
    }

    private void skipCommands() throws UnknownSyntax {
        require(pending.isEmpty());
        last = new Token("", at, at);
        for (int open = 1; open > 0;) {
            final String text = next().text();
            require(!text.isEmpty() && !text.equals("case")); // its patterns close what they have not opened
            open += text.equals("(") ? 1 : text.equals(")") ? -1 : 0;
        }
        require(pending.isEmpty());
    }

    private int endOfLine() {
        final int end = command.indexOf('\n', at);
        return end < 0 ? command.length() : end;
    }

    private char take() throws UnknownSyntax {
        require(at < command.length());
        return command.charAt(at++);
    }

    private boolean sees(String text) {
        return command.startsWith(text, at);
    }

    private boolean skip(String text) {
        final boolean seen = sees(text);
        at += seen ? text.length() : 0;
        return seen;
    }

    private boolean skip(Pattern operator) {
        final Matcher found = operator.matcher(command).region(at, command.length());
        return found.lookingAt() && skip(found.group());
    }
}

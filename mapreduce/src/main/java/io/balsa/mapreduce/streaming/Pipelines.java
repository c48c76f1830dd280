package io.balsa.mapreduce.streaming;

import static io.balsa.mapreduce.streaming.ShellTokens.require;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

import io.balsa.mapreduce.streaming.ShellTokens.Token;
import io.balsa.mapreduce.streaming.ShellTokens.UnknownSyntax;

/**
 * Finds the stages of a shell command's pipelines whose failure is to fail the task. It leaves out a pipeline whose
 * status the command tests or discards on purpose, and one in a function, whose caller may do so. Each method reads one
 * rule of the POSIX grammar and adds the stages within it; its caller drops them if it finds that they are tested.
 */
final class Pipelines {
    private static final Set<String> LIST_ENDS =
        Set.of("", ")", "}", ";;", "then", "elif", "else", "fi", "do", "done", "esac");
    private static final Set<String> ONLY_OF_BASH = Set.of("[[", "function", "select", "coproc");
    /** Matches a command that deals with the status of the command before it. */
    private static final Pattern HANDLES_STATUS =
        Pattern.compile("(?s)true|:|exit\\s+0|[^|]*\\$\\{?(\\?|PIPESTATUS).*");
    /** Matches a command that ends by passing a failure on. */
    private static final Pattern GIVES_UP =
        Pattern.compile("(?s)([{(](.*[;\n])?\\s*)?exit(\\s+([1-9]\\d*|\\$\\?))?[\\s;)}]*");
    private static final Pattern GREP = Pattern.compile("grep(?![\\w./-])");

    /**
     * Holds the place of a stage in its command. A stage may contain others.
     *
     * @param last whether its status is that of its pipeline
     */
    record Stage(int from, int to, boolean last) {
    }

    private final String command;
    private final List<Token> tokens;
    private final List<Stage> stages = new ArrayList<>();
    private int next;
    private int depth;
    private int loops;
    /** Counts the lists so far that use {@code &&} in place of {@code if}. */
    private int conditions;

    private Pipelines(String command) throws UnknownSyntax {
        this.command = command;
        tokens = ShellTokens.of(command);
    }

    /** Returns the stages to check; none if the syntax is unknown, so that such a command runs as it is. */
    static List<Stage> stagesOf(String command) {
        if (command.indexOf('|') < 0) {
            return List.of();
        }
        try {
            final Pipelines parser = new Pipelines(command);
            parser.list();
            require(parser.sees(""));
            return parser.stages;
        } catch (final UnknownSyntax e) {
            return List.of();
        }
    }

    private void list() throws UnknownSyntax {
        int ofPrevious = stages.size();
        while (true) {
            skipNewlines();
            if (LIST_ENDS.contains(peek())) {
                return;
            }
            final int first = stages.size();
            final int from = tokens.get(next).from();
            andOr();
            final int found = stages.size() - first;
            final String text = command.substring(from, end());
            if (HANDLES_STATUS.matcher(text).matches()) {
                excuse(stages.subList(ofPrevious, first), text);
            }
            ofPrevious = stages.size() - found;
            if (skip("&")) {
                dropFrom(ofPrevious);
            } else if (!skip(";") && !sees("\n")) {
                return;
            }
        }
    }

    private void andOr() throws UnknownSyntax {
        final int first = stages.size();
        final boolean condition = loops > 0 || sees("[") || sees("test");
        int ofLast = first;
        pipeline();
        while (sees("&&") || sees("||")) {
            final boolean or = take().equals("||");
            conditions += !or && condition ? 1 : 0;
            ofLast = stages.size();
            skipNewlines();
            final int from = tokens.get(next).from();
            pipeline();
            if (or) {
                excuse(stages.subList(first, ofLast), command.substring(from, end()));
                ofLast = first;
            }
        }
        if (!isAtEnd()) { // at the end, a failure before && is that of the whole command
            stages.subList(first, ofLast).clear();
        }
    }

    /**
     * Drops the stages whose failure {@code handler} is meant to take. One that gives up takes none before the last,
     * and the {@code || true} behind a grep is there for that grep.
     */
    private void excuse(List<Stage> tested, String handler) {
        final boolean keepsOthers = GIVES_UP.matcher(handler).matches() || (HANDLES_STATUS.matcher(handler).matches()
            && !handler.contains("PIPESTATUS") && tested.stream().anyMatch(this::isGrep));
        tested.removeIf(stage -> !keepsOthers || stage.last() || isGrep(stage));
    }

    private boolean isGrep(Stage stage) {
        return namesGrep(command.substring(stage.from(), stage.to()));
    }

    /** Tells whether a word ends with grep, as zgrep does. The status 1 of a script such as grep.py is a crash. */
    static boolean namesGrep(String text) {
        return GREP.matcher(text).find();
    }

    private void pipeline() throws UnknownSyntax {
        final int first = stages.size();
        final boolean negated = skip("!");
        boolean piped = false;
        do {
            skipNewlines();
            final int from = tokens.get(next).from();
            final int conditionsBefore = conditions;
            command();
            piped |= sees("|");
            if (piped && conditions == conditionsBefore) { // a false condition may be the status of a sound stage
                stages.add(new Stage(from, end(), !sees("|")));
            }
        } while (skip("|"));
        if (negated) {
            dropFrom(first);
        }
    }

    private void command() throws UnknownSyntax {
        require(++depth <= ShellTokens.MAX_DEPTH);
        if (compound()) {
            while (ShellTokens.REDIRECTION.matcher(peek()).matches()) {
                take();
                word();
            }
        } else {
            simpleCommandOrFunction();
        }
        depth--;
    }

    private void simpleCommandOrFunction() throws UnknownSyntax {
        final String name = word();
        require(!LIST_ENDS.contains(name) && !ONLY_OF_BASH.contains(name) && !name.equals("!"));
        if (skip("(")) {
            require(name.matches("\\w+") && skip(")"));
            skipNewlines();
            final int first = stages.size();
            command();
            dropFrom(first);
        } else {
            skipWords();
        }
    }

    /** Reads a compound command, if one begins here. */
    private boolean compound() throws UnknownSyntax {
        if (skip("(")) {
            listUpTo(")");
        } else if (skip("{")) {
            listUpTo("}");
        } else if (skip("if")) {
            branches();
        } else if (skip("while") || skip("until")) {
            conditionUpTo("do");
            loopBody();
        } else if (skip("for")) {
            forLoop();
        } else if (skip("case")) {
            cases();
        } else {
            return false;
        }
        return true;
    }

    private void branches() throws UnknownSyntax {
        do {
            conditionUpTo("then");
            list();
        } while (skip("elif"));
        skip("else");
        listUpTo("fi");
    }

    private void forLoop() throws UnknownSyntax {
        word();
        skipNewlines();
        if (skip("in")) {
            skipWords();
        }
        skip(";");
        skipNewlines();
        require(skip("do"));
        loopBody();
    }

    private void loopBody() throws UnknownSyntax {
        loops++;
        listUpTo("done");
        loops--;
    }

    private void cases() throws UnknownSyntax {
        word();
        skipNewlines();
        require(skip("in"));
        do {
            skipNewlines();
            if (sees("esac")) {
                break;
            }
            skip("(");
            do {
                word();
            } while (skip("|"));
            require(skip(")"));
            list();
        } while (skip(";;"));
        require(skip("esac"));
    }

    private void conditionUpTo(String keyword) throws UnknownSyntax {
        final int first = stages.size();
        final int conditionsBefore = conditions;
        listUpTo(keyword);
        dropFrom(first);
        conditions = conditionsBefore;
    }

    private void listUpTo(String keyword) throws UnknownSyntax {
        list();
        require(skip(keyword));
    }

    private void dropFrom(int first) {
        stages.subList(first, stages.size()).clear();
    }

    private boolean isAtEnd() {
        return tokens.subList(next, tokens.size()).stream().allMatch(token -> token.text().matches("[;\n]?"));
    }

    /** Returns where the last token that was taken ends. */
    private int end() {
        return tokens.get(next - 1).to();
    }

    /** Takes a word. The operator of a redirection counts as one. */
    private String word() throws UnknownSyntax {
        require(seesWord());
        return take();
    }

    private void skipWords() {
        while (seesWord()) {
            take();
        }
    }

    private void skipNewlines() {
        while (sees("\n")) {
            take();
        }
    }

    private boolean seesWord() {
        return !sees("") && !ShellTokens.CONTROL.matcher(peek()).matches();
    }

    private boolean skip(String text) {
        final boolean seen = sees(text);
        next += seen ? 1 : 0;
        return seen;
    }

    private boolean sees(String text) {
        return peek().equals(text);
    }

    private String take() {
        return tokens.get(next++).text();
    }

    private String peek() {
        return tokens.get(next).text();
    }
}

package io.balsa.manual;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Holds one simple command of a shell script, as its program would receive it. */
record Invocation(String path, List<String> arguments) {
    private static final Pattern TOKEN = Pattern.compile("#.*|[\n;&|()]|(?:'[^']*'|\"[^\"]*\"|[^\\s;&|()])+");
    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");

    /** Finds the commands of a script, including those that a wrapper takes after {@code --}. Runs nothing. */
    static List<Invocation> allIn(String script) {
        final List<Invocation> found = new ArrayList<>();
        final Map<String, String> variables = new HashMap<>();
        final List<String> words = new ArrayList<>();
        final Matcher tokens = TOKEN.matcher(script.replace("\\\n", "") + "\n");
        for (final String token : tokens.results().map(MatchResult::group).toList()) {
            final String word = token.replaceAll("['\"]", "");
            final boolean endsWrapper =
                token.equals("--") && !words.isEmpty() && !words.getFirst().matches("(.*/)?(balsa|mr)");
            if (endsWrapper || token.matches("[\n;&|()]|do")) {
                if (!words.isEmpty()) {
                    found.add(new Invocation(words.getFirst(), List.copyOf(words.subList(1, words.size()))));
                    words.clear();
                }
            } else if (words.isEmpty() && word.matches("\\w+=.*")) {
                final String[] assignment = word.split("=", 2);
                variables.put(assignment[0], assignment[1]);
            } else if (!token.matches("[#<>].*")) {
                final String expanded = VARIABLE.matcher(word)
                    .replaceAll(use -> Matcher.quoteReplacement(variables.getOrDefault(use.group(1), use.group())));
                words.addAll(word.equals(token) ? List.of(expanded.split(" ")) : List.of(expanded));
            }
        }
        return found;
    }

    String program() {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}

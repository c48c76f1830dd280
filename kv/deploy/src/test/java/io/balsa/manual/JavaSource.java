package io.balsa.manual;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Holds the code of one Java file as the compiler sees it: words, literals and signs, without comments and layout.
 *
 * @param tokens in their order
 */
record JavaSource(List<String> tokens) {
    private static final Pattern TOKEN = Pattern.compile(
        "(//[^\\n]*|/\\*.*?\\*/)|\"\"\".*?\"\"\"|\"(?:[^\"\\\\\\n]++|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)++'|\\w+|\\S",
        Pattern.DOTALL);

    static JavaSource of(String text) {
        final List<String> tokens = new ArrayList<>();
        for (final Matcher token = TOKEN.matcher(text); token.find();) {
            if (token.group(1) == null) {
                tokens.add(token.group());
            }
        }
        return new JavaSource(tokens);
    }

    /** Tells whether the excerpt stands here as code: whole statements, declarations, or resources of a try. */
    boolean quotes(JavaSource excerpt) {
        final int length = excerpt.tokens.size();
        for (int at = 0; length > 0 && at + length <= tokens.size(); at++) {
            if (tokens.get(at).equals(excerpt.tokens.getFirst())
                && tokens.subList(at, at + length).equals(excerpt.tokens) && isWhole(at, at + length)) {
                return true;
            }
        }
        return false;
    }

    private boolean isWhole(int from, int to) {
        if (from >= 2 && tokens.subList(from - 2, from).equals(List.of("try", "("))) {
            return tokens.get(to).equals(")") || tokens.get(to).equals(";") || endsStatement(tokens.get(to - 1));
        }
        return (from == 0 || endsStatement(tokens.get(from - 1))) && endsStatement(tokens.get(to - 1));
    }

    boolean declaresClass(String name) {
        return Collections.indexOfSubList(tokens, List.of("class", name)) >= 0;
    }

    private static boolean endsStatement(String token) {
        return token.equals(";") || token.equals("{") || token.equals("}");
    }
}

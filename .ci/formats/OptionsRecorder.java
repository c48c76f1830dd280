import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes a line for each command of a program, with each option and how many values it takes: {@code FILE MAIN}. */
final class OptionsRecorder {
    private OptionsRecorder() {
    }

    public static void main(String[] arguments) throws Exception {
        final Method parser = Arrays.stream(Class.forName(arguments[1]).getDeclaredMethods())
            .filter(method -> method.getName().equals("commandLine")).findFirst().orElseThrow();
        parser.setAccessible(true);
        final Object program = parser.isVarArgs() ? parser.invoke(null, (Object) new String[0]) : parser.invoke(null);
        final Set<String> lines = new TreeSet<>();
        describe(((CommandLine) program).getCommandSpec(), lines);
        Files.write(Path.of(arguments[0]), lines);
    }

    private static void describe(CommandSpec command, Set<String> lines) {
        final Set<String> options = new TreeSet<>();
        for (final OptionSpec option : command.options()) {
            Arrays.stream(option.names()).forEach(name -> options.add(name + "=" + option.arity()));
        }
        lines.add((command.qualifiedName() + " " + String.join(" ", options)).strip());
        command.subcommands().values().forEach(child -> describe(child.getCommandSpec(), lines));
    }
}

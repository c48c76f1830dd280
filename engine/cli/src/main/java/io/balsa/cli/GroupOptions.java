package io.balsa.cli;

import java.util.function.Function;
import java.util.function.Supplier;

import io.balsa.admin.Group;
import io.balsa.node.GroupMembers;
import picocli.CommandLine;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Says where a command finds its group. Each program has a mixin of its own, with a {@code --timeout}. */
public interface GroupOptions {
    /** Connects to the group for the time of one call. */
    GroupMembers ask(Function<Group, GroupMembers> call);

    /** Returns a factory that gives the shared commands a program's own options. */
    static IFactory factory(Supplier<GroupOptions> options) {
        return new IFactory() {
            @Override
            public <K> K create(Class<K> type) throws Exception {
                return type == GroupOptions.class ? type.cast(options.get())
                    : CommandLine.defaultFactory().create(type);
            }
        };
    }

    /** Gives a command's {@code --timeout} a default of ten minutes, and this help. */
    static CommandSpec withLongTimeout(CommandSpec command, String help) {
        final OptionSpec timeout = command.findOption("--timeout");
        return command.remove(timeout).addOption(
            timeout.toBuilder().defaultValue("10m").description(help + " (default: ${DEFAULT-VALUE})").build());
    }

    /** Gives a command that changes the members more time, and says so in its help. */
    final class ForChanges implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            return withLongTimeout(command, "how long to wait until the change is complete, such as 30s or 10m");
        }
    }
}

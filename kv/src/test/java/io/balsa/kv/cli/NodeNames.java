package io.balsa.kv.cli;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;

import io.balsa.aeron.ClusterKey;
import io.balsa.node.shared.ExitStatus;

/** Lists the settings, variables and exit statuses of a node. */
final class NodeNames {
    private NodeNames() {
    }

    static List<String> written() throws IllegalAccessException {
        final List<String> lines = new ArrayList<>();
        NodeSettings.of(Main.commandLine().getSubcommands().get("node").getCommandSpec()).keySet()
            .forEach(name -> lines.add("setting " + name));
        List.of(NodeSettings.PREFIX + "*", ClusterKey.VARIABLE, ClusterKey.FILE_VARIABLE)
            .forEach(name -> lines.add("variable " + name));
        for (final Field status : ExitStatus.class.getFields()) {
            lines.add("exit " + status.getName() + " " + status.get(null));
        }
        return lines;
    }
}

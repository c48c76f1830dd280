package ledger;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.yaml.snakeyaml.Yaml;

/** Reads what a pod needs from the ledger's manifest. */
final class Manifest {
    private final Map<Object, Object> objectsByKind = new HashMap<>();

    Manifest() throws IOException {
        for (Object document : new Yaml().loadAll(Files.readString(Path.of("src/main/kubernetes/ledger.yaml")))) {
            objectsByKind.put(find(document, "kind"), document);
        }
    }

    /** Returns a copy of the ConfigMap's files, by name. */
    Map<String, String> files() {
        final Map<String, String> files = new HashMap<>();
        ((Map<?, ?>) find(objectsByKind, "ConfigMap", "data"))
            .forEach((name, text) -> files.put((String) name, (String) text));
        return files;
    }

    List<String> command() {
        return ((List<?>) find(container(), "command")).stream().map(String.class::cast).toList();
    }

    /** Returns the name of the variable that holds the pod's index. */
    String indexVariable() {
        return (String) find(((List<?>) find(container(), "env")).getFirst(), "name");
    }

    String pathOf(String probe) {
        return (String) find(container(), probe, "httpGet", "path");
    }

    private Object container() {
        return ((List<?>) find(objectsByKind, "StatefulSet", "spec", "template", "spec", "containers")).getFirst();
    }

    private static Object find(Object root, String... keys) {
        Object found = root;
        for (String key : keys) {
            found = ((Map<?, ?>) found).get(key);
        }
        return found;
    }
}

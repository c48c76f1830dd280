package io.balsa.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.kubernetes.client.openapi.JSON;
import org.yaml.snakeyaml.Yaml;

/** Reads a manifest into the classes that Kubernetes generates from its schema, which check each field. */
record Manifest(List<Object> objects) {
    static String example() throws IOException {
        return Files.readString(Path.of("kubernetes/balsa.yaml"));
    }

    static Manifest parse(String yaml) throws ClassNotFoundException {
        final List<Object> objects = new ArrayList<>();
        for (final Object document : new Yaml().loadAll(yaml)) {
            final JsonObject json = new Gson().toJsonTree(document).getAsJsonObject();
            objects.add(JSON.getGson().fromJson(json,
                Class.forName("io.kubernetes.client.openapi.models.V1" + json.get("kind").getAsString())));
        }
        return new Manifest(objects);
    }

    <T> T first(Class<T> kind) {
        return objects.stream().filter(kind::isInstance).map(kind::cast).findFirst().orElseThrow();
    }
}

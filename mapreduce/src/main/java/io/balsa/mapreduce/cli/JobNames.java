package io.balsa.mapreduce.cli;

import java.lang.reflect.InvocationTargetException;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.JobDefinition;

/** Finds what a job's name stands for. */
final class JobNames {
    private JobNames() {
    }

    /**
     * @param name of a sample, or of a class
     * @throws InvalidJobException when it is neither
     */
    static JobDefinition find(String name, ClassLoader loader) {
        return Samples.named(name).orElseGet(() -> ofClass(name, loader));
    }

    private static JobDefinition ofClass(String className, ClassLoader loader) {
        try {
            final Object definition = Class.forName(className, true, loader).getConstructor().newInstance();
            if (definition instanceof JobDefinition found) {
                return found;
            }
            throw new InvalidJobException(className + " does not define a job; let it implement JobDefinition");
        } catch (ClassNotFoundException | NoClassDefFoundError e) {
            throw new InvalidJobException("there is no job " + className + "; name a sample ("
                + String.join(", ", Samples.names()) + "), or a class on the class path or in --jar", e);
        } catch (InvocationTargetException | ExceptionInInitializerError e) {
            throw new InvalidJobException(className + " cannot be made: its constructor threw " + e.getCause(), e);
        } catch (LinkageError e) {
            throw new InvalidJobException(className + " cannot be loaded: " + e + "; build its jar again", e);
        } catch (ReflectiveOperationException e) {
            throw new InvalidJobException(className + " cannot be made: it must be public, with a public constructor "
                + "without parameters", e);
        }
    }
}

package io.balsa.mapreduce.internal;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.balsa.mapreduce.ByteMapper;
import io.balsa.mapreduce.ByteReducer;
import io.balsa.mapreduce.BytesCodec;
import io.balsa.mapreduce.Codec;
import io.balsa.mapreduce.Combiner;
import io.balsa.mapreduce.HashPartitioner;
import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.LongCodec;
import io.balsa.mapreduce.LongCombiner;
import io.balsa.mapreduce.Mapper;
import io.balsa.mapreduce.Partitioner;
import io.balsa.mapreduce.Reducer;
import io.balsa.mapreduce.StringCodec;
import io.balsa.mapreduce.code.ContextLoader;
import io.balsa.mapreduce.code.HeldJars;
import io.balsa.mapreduce.code.JobLoader;
import io.balsa.mapreduce.hadoop.KeyRules;
import io.balsa.raft.shared.Causes;

/**
 * The classes of a job, found and looked over; makes an object of each for every task that needs one.
 *
 * @see Job#spec() which finds out at submission what is wrong with them
 */
public final class JobCode implements AutoCloseable {
    private final JobSpec spec;
    private final ClassLoader loader;
    private final Optional<JobLoader> own;
    private final Supplier<ByteMapper> commandMapper;
    private final Supplier<ByteReducer> commandReducer;

    private JobCode(JobSpec spec, ClassLoader loader, Optional<JobLoader> own, Supplier<ByteMapper> commandMapper,
                    Supplier<ByteReducer> commandReducer) {
        this.commandMapper = commandMapper;
        this.commandReducer = commandReducer;
        this.spec = spec;
        this.loader = loader;
        this.own = own;
    }

    /**
     * Finds the classes and makes one object of each to see that it works.
     *
     * @throws InvalidJobException one line, if a class or jar is missing or does not fit its place
     */
    @SuppressWarnings({"resource", "try"}) // closed with what is returned
    public static JobCode load(JobSpec spec) {
        final Optional<ClassLoader> shared =
            spec.jars().isEmpty() ? Optional.of(JobLoader.context()) : HeldJars.loaderOf(spec.jars());
        final Optional<JobLoader> own = shared.isPresent() ? Optional.empty() : Optional.of(open(spec.jars()));
        final JobCode code = new JobCode(spec, shared.orElseGet(own::orElseThrow), own,
            () -> {
                throw outsideATask();
            }, () -> {
                throw outsideATask();
            });
        try (ContextLoader context = new ContextLoader(code.loader)) {
            code.check();
        } catch (final InvalidJobException e) {
            code.close();
            throw e;
        }
        return code;
    }

    private static JobLoader open(List<String> jars) {
        try {
            return JobLoader.open(jars);
        } catch (final IOException e) {
            throw new InvalidJobException(Causes.of(e), e);
        }
    }

    /** Returns the loader of the job's classes, which is to be the context loader of every thread that runs them. */
    public ClassLoader loader() {
        return loader;
    }

    /** Returns this code for one task, which runs the job's commands through the given mapper and reducer. */
    public JobCode withCommands(Supplier<ByteMapper> mapper, Supplier<ByteReducer> reducer) {
        return new JobCode(spec, loader, Optional.empty(), mapper, reducer);
    }

    private static IllegalStateException outsideATask() {
        return new IllegalStateException("a job's command runs only within a task");
    }

    private void check() {
        if (spec.mapperCommand().isEmpty()) {
            mapper();
        }
        if (spec.reducerCommand().isEmpty() && spec.reduces() > 0) {
            reducer();
        }
        if (spec.hasCommands()) {
            requireText(keyCodec());
            requireText(valueCodec());
        }
        final boolean numbers = hasNumbers();
        final Optional<Object> combiner = combiner();
        keyCodec();
        partitioner();
        if (combiner.isPresent() && combiner.get() instanceof LongCombiner && !numbers) {
            throw new InvalidJobException("combiner " + combiner.get().getClass().getName()
                + " combines numbers, but values are encoded by " + spec.classes().valueCodec()
                + "; use values(LongCodec.class)");
        }
    }

    private void requireText(Codec<?> codec) {
        if (!(codec instanceof StringCodec || codec instanceof BytesCodec)) {
            throw new InvalidJobException("job " + spec.name() + " has a command, which reads and writes text, but "
                + "encodes with " + codec.getClass().getName() + "; use StringCodec or BytesCodec");
        }
    }

    /** Returns a new {@link Mapper} or {@link ByteMapper}. */
    public Object mapper() {
        return spec.mapperCommand().isPresent() ? commandMapper.get()
            : oneOf("mapper", spec.classes().mapper(), Mapper.class, ByteMapper.class);
    }

    /** Returns a new {@link Reducer} or {@link ByteReducer}. */
    public Object reducer() {
        return spec.reducerCommand().isPresent() ? commandReducer.get()
            : oneOf("reducer", spec.classes().reducer(), Reducer.class, ByteReducer.class);
    }

    /** Returns a new {@link Combiner} or {@link LongCombiner}, if the job has one. */
    public Optional<Object> combiner() {
        return spec.classes().combiner().map(name -> oneOf("combiner", name, Combiner.class, LongCombiner.class));
    }

    public Partitioner partitioner() {
        return spec.classes().partitioner().<Partitioner>map(
            name -> (Partitioner) oneOf("partitioner", name, Partitioner.class, Partitioner.class))
            .orElseGet(this::defaultPartitioner);
    }

    private Partitioner defaultPartitioner() {
        if (!spec.followsHadoop() || spec.mapperCommand().isEmpty() || spec.reducerCommand().isEmpty()) {
            return new HashPartitioner();
        }
        if (KeyRules.of(spec.options()).isPlain()) {
            return (key, offset, length, reduces) -> KeyRules.PLAIN.reduceOf(key, offset, offset + length, reduces);
        }
        // Under other rules the mapper has put the reduce before the key.
        return (key, offset, length, reduces) -> (key[offset] & 0xff) << Byte.SIZE | (key[offset + 1] & 0xff);
    }

    public Codec<?> keyCodec() {
        return (Codec<?>) oneOf("key codec", spec.classes().keyCodec(), Codec.class, Codec.class);
    }

    public Codec<?> valueCodec() {
        return (Codec<?>) oneOf("value codec", spec.classes().valueCodec(), Codec.class, Codec.class);
    }

    /** Whether the values of the job are numbers that need no object. */
    public boolean hasNumbers() {
        return valueCodec() instanceof LongCodec;
    }

    private Object oneOf(String role, String name, Class<?> type, Class<?> orType) {
        if (name.isEmpty()) {
            throw new InvalidJobException("job " + spec.name() + " has no " + role + "; name a class");
        }
        final Object instance;
        try {
            instance = Class.forName(name, true, loader).getConstructor().newInstance();
        } catch (final ClassNotFoundException | NoClassDefFoundError e) {
            throw new InvalidJobException(role + " " + name + " is not on the class path nor in a jar of the job; "
                + "add its jar", e);
        } catch (final NoSuchMethodException | IllegalAccessException | InstantiationException e) {
            throw new InvalidJobException(role + " " + name
                + " cannot be made: it must be public, with a public constructor without parameters", e);
        } catch (final InvocationTargetException | ExceptionInInitializerError e) {
            throw new InvalidJobException(role + " " + name + " cannot be made: its constructor threw "
                + e.getCause(), e);
        } catch (final LinkageError e) {
            throw new InvalidJobException(role + " " + name + " cannot be loaded: " + e + "; build its jar again", e);
        }
        if (!type.isInstance(instance) && !orType.isInstance(instance)) {
            throw new InvalidJobException(role + " " + name + " is neither a " + type.getSimpleName() + " nor a "
                + orType.getSimpleName() + "; implement one of them");
        }
        return instance;
    }

    @Override
    public void close() {
        own.ifPresent(urlLoader -> {
            try {
                urlLoader.close();
            } catch (final IOException e) {
                throw new InvalidJobException("a jar of job " + spec.name() + " cannot be closed: " + Causes.of(e), e);
            }
        });
    }
}
